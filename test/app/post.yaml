service: post ## Sends letters by jobs.
caller: { role: Role }

types:
  Role: { enum: [User, System] }

tables:
  letters: { fields: { text: string, by: string, receipt: string? }, key: text }
  bans: { fields: { owner: string }, key: owner }

commands:
  Send: { args: { text: string, timeoutMs: int? }, returns: { id: id } }
  Ban: { args: { owner: string, isOn: boolean } }

queries:
  Read: { args: { text: string }, returns: { by: string?, receipt: string? } }

jobs:
  Deliver: { args: { text: string }, returns: { receipt: string } }
