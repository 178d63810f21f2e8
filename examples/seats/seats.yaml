service: seats
tables:
  holds: { fields: { seat: string, user: string }, key: seat }
timers: { holdEnds: string }
commands:
  Hold: { args: { seat: string, user: string }, returns: { until: time }, refuses: SeatTaken }
queries:
  GetHolds: { returns: { holds: list<HoldsRow> } }
