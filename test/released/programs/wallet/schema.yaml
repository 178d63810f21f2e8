service: wallet ## A service with what format 4 of the log and the state on disk keep.
release: 2
strict: true

tables:
  payments:
    row: Payment
    fields: { id: id, payee: string, cents: { type: int, from: euros, via: toCents }, token: string }
    indexes: { byPayee: payee }
  events: { fields: { text: string, times: int }, key: text }

commands:
  Pay: { args: { payee: string, cents: int }, returns: { id: id, token: string } }
  Note: { args: { text: string } }
  Scan: { args: { reads: int } }
  Spin: {}

queries:
  Payments: { returns: { byId: list<Payment>, byPayee: list<Payment> } }

jobs:
  Transfer: { args: { id: id, cents: { type: int, from: euros, via: toCents } } }

dropped: { Payment.note: null }
