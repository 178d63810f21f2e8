# yaml-language-server: $schema=../../schema/meta-schema.json

## A ledger that only grows: the workload of the benchmark `ledger`.
service: ledger
release: 1

tables:
  accounts:
    row: Account
    fields: { id: id, balance: int }
  entries:
    row: Entry
    fields: { id: id, from: id, to: id, amount: int, at: time, ref: string }
    indexes: { byPayer: [from, at], byRef: [ref] }

commands:
  Transfer: { args: { from: id, to: id, amount: int, ref: string }, returns: { balance: int } }
  Fill: { args: { from: id, refs: list<string> } } ## Adds entries without an amount, for consecutive accounts.

queries:
  GetEntries: { args: { ids: list<id> }, returns: { found: int } }
  ListEntries: { args: { payers: list<id>, limit: int }, returns: { found: int } } ## The newest of each payer.
  CountEntries: { args: { from: id, to: id }, returns: { found: int } }
  GetTotals: { returns: { entries: int, turnover: int } }
