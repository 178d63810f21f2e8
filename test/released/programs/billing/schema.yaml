service: billing ## A service with one of everything that format 3 of the log and of the tables keep.
release: 2

caller: { tenant: { type: string, length: ..40 } }

types:
  Status: { enum: [Open, Paid, Late: { fallback: Open }] }

tables:
  invoices: { row: Invoice, fields: { id: id, cents: { type: int, was: amount }, status: Status } }
  events: { fields: { text: string, times: int }, key: text }
  marks: { fields: { id: id, index: int } }

migrations:
  addFee: invoices

timers:
  reminder: id

commands:
  Bill: { args: { cents: int }, returns: { id: id } }
  Publish: { args: { line: string, texts: list<string> } }
  Remind: { args: { id: id } }

queries:
  Invoices: { pages: Invoice }

jobs:
  Charge: { args: { id: id } }
  Export: { args: { texts: list<string> } }
