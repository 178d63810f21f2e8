service: contacts

tables:
  people: { fields: { id: id, mail: string, domain: string? } }

timers:
  fillDomains: int

commands:
  Save: { args: { id: id, mail: string } }
  FillDomains: {}

queries:
  GetDomain: { args: { id: id }, returns: { domain: string? } }
