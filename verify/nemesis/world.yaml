# This is release 1. Each run releases a copy of it, and then makes the changes in releases.ts.
service: world ## The service of the nemesis. It uses every feature, and keeps a journal of what its handlers do.
caller: { role: Role }

types:
  Op: { type: id } ## The number that the nemesis has given to a command.
  Role: { type: string, length: ..20 } ## What a caller may do.
  Named: { fields: { name: string, n: int } } ## A number with a name.
  Memo: { fields: { slot: int, op: int } } ## A row that moves to another table.
  Done: { fields: { seq: int, index: int, n: int } } ## The command's entry of the journal.
  Refused: { fields: { index: int } } ## The command has changed nothing.
  Written: { fields: { isDone: boolean } } ## Whether the command has written.
  Counted: { fields: { serial: int, count: int } } ## The new tally.
  Said: { fields: { text: string } } ## What a careless handler has computed.
  Page: { fields: { entries: list<Entry> } } ## A part of the journal.
  Holds: { fields: { value: int } } ## The value of a register.
  Seen: { fields: { seq: int, sum: int } } ## The end of the journal, and a sum.
  Tallied: { fields: { count: int, notices: int, filling: bytes } } ## The tally.
  Ok: { fields: { run: int } } ## The run that has done the job.

tables:
  journal: ## The calls of handlers that the nemesis has not read yet.
    row: Entry
    fields: { seq: int, kind: string, op: int, n: int, atUnixMs: time, id: id, index: int, version: int, by: string }
    key: seq
  registers: { fields: { name: string, n: int }, key: name } ## For the check of linearizability.
  accounts: ## A migration converts these rows in place.
    row: Account
    fields: { id: id, mail: string, amount: int }
    indexes: { byMail: { unique: mail } }
  totals: { row: Named, key: name } ## The sums that `changed` derives from the accounts.
  memos: { row: Memo, key: slot } ## A migration moves these rows to the notes.
  drafts: { row: Memo, key: slot } ## Release 2 also moves these rows to the notes, and may remove the table.
  switches: { row: Named, key: name } ## Makes a migration stall.
  bans: { row: Named, key: name } ## Users who may not call.
  tickets: { fields: { id: id, owner: string } } ## Commands and imports both add these.
  tallies: ## One row for each session of a churning client.
    fields: { sessionId: string, count: int, notices: int }
    key: sessionId

timers:
  plain: Op ## Fires once.
  reading: Op ## Fires once, and reads the accounts.
  tick: string ## Repeats.
  billing: string ## Repeats, and adds a job.
  endless: string ## Never ends.

commands:
  Note: { args: { op: Op }, returns: Done } ## Only writes the journal.
  Trim: { args: { seq: int, id: int }, returns: Written } ## Deletes the journal before this entry.
  Write: { args: { key: string, value: int }, returns: Written } ## Writes a register.
  Swap: { args: { key: string, expected: int, value: int }, returns: Written } ## Writes a register if it has a value.
  Transfer: { args: { op: Op, payer: int, payee: int, units: int }, returns: Done, refuses: Refused } ## Moves whole units.
  Rename: { args: { op: Op, account: int, mail: string }, returns: Done, refuses: Refused } ## Changes a unique value.
  Remember: { args: { op: Op, slot: int }, returns: Done } ## Writes a memo.
  Stall: { args: { op: Op, target: int }, returns: Done } ## Makes the migration to a version stall, or none.
  Arm: { args: { op: Op, afterMs: int, readsAccounts: boolean }, returns: Done } ## Sets a timer.
  Disarm: { args: { op: Op, armed: Op, readsAccounts: boolean }, returns: Done } ## Cancels a timer.
  Repeat: { args: { op: Op, isOn: boolean }, returns: Done } ## Starts or stops the ticks.
  Add: { args: { op: Op, plan: string, line: int, isCharge: boolean, readsAccounts: boolean }, returns: Done } ## Adds a job.
  Cancel: { args: { op: Op, workId: int }, returns: Done } ## Cancels a job.
  Bill: { args: { op: Op, isOn: boolean }, returns: Done } ## Starts or stops the billing.
  Ban: { args: { op: Op, user: string, isOn: boolean }, returns: Done } ## Bans or admits a user.
  Issue: { args: { op: Op }, returns: Done } ## Adds a ticket.
  Hook: { args: { op: Op }, returns: Done } ## Comes from a route, and adds a job for the servers' own workers.
  Relayed: { args: { hook: id }, returns: Done } ## Comes from that job.
  Count: { args: { serial: int, notices: int, filling: bytes }, returns: Counted } ## Adds one to the session's tally.
  Whose: { args: { serial: int }, returns: Done } ## Answers with the number of the caller's tenant.
  Misbehave: { args: { mistake: string, key: string }, returns: Said } ## Writes a register, and makes a mistake.

queries:
  Journal: { args: { seq: int }, returns: Page } ## Reads the journal.
  Read: { args: { key: string }, returns: Holds } ## Reads a register.
  Head: { returns: Seen } ## Reads the end of the journal.
  Sum: { returns: Seen } ## Reads the end of the journal, and accounts at both ends of their table.
  OwnTally: { args: { fillingBytes: int }, returns: Tallied } ## Reads the session's tally.
  Latest: { pages: Entry } ## Reads a page of the journal from its end.
  Endless: { returns: Holds } ## Never ends.

jobs:
  Task: { args: { name: int, plan: string, readsAccounts: boolean }, returns: Ok } ## A job for any worker.
  Charge: { args: { name: int, plan: string, readsAccounts: boolean }, returns: Ok } ## A job for workers over HTTP.
  Relay: { args: { hook: id } } ## A job for the workers within the servers.
  Export: { args: { changes: list<int> }, returns: Ok } ## Changes of accounts by their numbers.
