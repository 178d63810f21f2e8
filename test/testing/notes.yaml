service: notes ## Holds many rows and timers.

tables:
  notes: { fields: { id: id, text: string } }

timers:
  expires: id
  ticks: id

commands:
  Put: { args: { id: id, text: string, lastsMs: int? } }
  Tick: { args: { everyMs: int } }

queries:
  Read: { args: { id: id }, returns: { text: string? } }
