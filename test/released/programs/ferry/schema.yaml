service: ferry ## A service with what format 5 of the log and edition 2 keep.
release: 2
edition: 2

types:
  Cents: { type: int, unit: cents }

tables:
  tickets:
    row: Ticket
    fields: { id: id, seat: id, day: string, cents: { type: Cents, from: euros, via: toCents } }

timers:
  departure: string

commands:
  Book: { args: { day: string, cents: int }, returns: { id: id, seat: id } }

queries:
  Tickets: { returns: { tickets: list<Ticket> } }

jobs:
  Print: { args: { ticket: id }, returns: { copies: { type: int, range: 1..9 } } }
