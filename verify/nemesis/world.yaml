# The old release is generated from this file without version 2.
protocol: world
doc: The service of the nemesis. It uses every feature, and keeps a journal of what its handlers do.
versions:
  1: { status: draft, packing: byte, doc: Amounts are whole units. }
  2: { status: draft, packing: byte, doc: "Amounts are hundredths, and memos are notes." }
frame: { version: u8, tag: u8 }
systemTables: { since: 1 }
caller: Claims

types:
  Whole: { type: u53, example: 1, doc: A number. }
  Op: { type: u53, example: 1, doc: The number that the nemesis has given to a command. }
  Text: { type: string<u8>, example: a, doc: A text. }
  Flag: { type: bool, example: true, doc: Yes or no. }
  Filling: { type: bytes<u32>, example: hello, doc: Bytes that make a message long. }
  Numbers: { type: "list<u16, Whole>", doc: Several numbers. }
  Role: { type: string<u8>, length: ..20, example: user, doc: What a caller may do. }
  Claims: { doc: Who calls., struct: { role: Role } }
  Entry:
    doc: One call of a handler.
    struct: { seq: Whole, kind: Text, op: Whole, n: Whole, atUnixMs: Whole, id: Whole, index: Whole, version: Whole, by: Text }
  Entries: { type: "list<u16, Entry>", doc: A part of the journal. }
  Named: { doc: A number with a name., struct: { name: Text, n: Whole } }
  Account: { doc: An account., struct: { id: Whole, mail: Text, amount: Whole } }
  Memo: { doc: A row that moves to another table., struct: { slot: Whole, op: Whole } }
  Ticket: { doc: A row whose key is `context.id`., struct: { id: Whole, owner: Text } }
  Tally: { doc: What a session has done., struct: { sessionId: Text, count: Whole, notices: Whole } }

tables:
  journal: { tag: 1, row: Entry, key: [seq], doc: What the nemesis has not read yet. }
  registers: { tag: 2, row: Named, key: [name], doc: Registers for the check of linearizability. }
  accounts:
    tag: 3
    row: Account
    key: [id]
    indexes: { byMail: { fields: [mail], unique: true } }
    doc: A migration converts these rows in place.
  totals: { tag: 4, row: Named, key: [name], doc: What `changed` derives from the accounts. }
  memos: { tag: 5, row: Memo, key: [slot], removed: 2, doc: A migration moves these rows to the notes. }
  notes: { tag: 6, row: Memo, key: [slot], since: 2, doc: The memos of version 2. }
  switches: { tag: 7, row: Named, key: [name], doc: Makes a migration stall. }
  bans: { tag: 8, row: Named, key: [name], doc: Users who may not call. }
  tickets: { tag: 9, row: Ticket, key: [id], doc: Commands and imports both add these. }
  tallies: { tag: 10, row: Tally, key: [sessionId], doc: One row for each session of a churning client. }

timers:
  plain: { key: Op, doc: Fires once. }
  reading: { key: Op, doc: "Fires once, and reads the accounts." }
  tick: { key: Text, doc: Repeats. }
  billing: { key: Text, doc: "Repeats, and adds a job." }
  endless: { key: Text, doc: Never ends. }

messages:
  command:
    Note: { tag: 1, doc: Only writes the journal., fields: { op: Op } }
    Trim: { tag: 2, doc: Deletes the journal before this entry., fields: { seq: Whole, id: Whole } }
    Write: { tag: 3, doc: Writes a register., fields: { key: Text, value: Whole } }
    Swap: { tag: 4, doc: Writes a register if it has a value., fields: { key: Text, expected: Whole, value: Whole } }
    Transfer: { tag: 5, doc: Moves whole units., fields: { op: Op, payer: Whole, payee: Whole, units: Whole } }
    Rename: { tag: 6, doc: Changes a unique value., fields: { op: Op, account: Whole, mail: Text } }
    Remember: { tag: 7, doc: Writes a memo., fields: { op: Op, slot: Whole } }
    Stall: { tag: 8, doc: "Makes the migration to a version stall, or none.", fields: { op: Op, target: Whole } }
    Arm: { tag: 9, doc: Sets a timer., fields: { op: Op, afterMs: Whole, readsAccounts: Flag } }
    Disarm: { tag: 10, doc: Cancels a timer., fields: { op: Op, armed: Op, readsAccounts: Flag } }
    Repeat: { tag: 11, doc: Starts or stops the ticks., fields: { op: Op, isOn: Flag } }
    Add: { tag: 12, doc: Adds a job., fields: { op: Op, plan: Text, line: Whole, isCharge: Flag, readsAccounts: Flag } }
    Cancel: { tag: 13, doc: Cancels a job., fields: { op: Op, workId: Whole } }
    Bill: { tag: 14, doc: Starts or stops the billing., fields: { op: Op, isOn: Flag } }
    Ban: { tag: 15, doc: Bans or admits a user., fields: { op: Op, user: Text, isOn: Flag } }
    Issue: { tag: 16, doc: Adds a ticket., fields: { op: Op } }
    Count: { tag: 17, doc: Adds one to the session's tally., fields: { serial: Whole, notices: Whole, filling: Filling } }
    Whose: { tag: 18, doc: Answers with the number of the caller's tenant., fields: { serial: Whole } }
    Misbehave: { tag: 19, doc: "Writes a register, and makes a mistake.", fields: { mistake: Text, key: Text } }
  result:
    Done: { tag: 1, doc: The command's entry of the journal., fields: { seq: Whole, index: Whole, n: Whole } }
    Refused: { tag: 2, doc: The command has changed nothing., fields: { index: Whole } }
    Written: { tag: 3, doc: Whether the command has written., fields: { isDone: Flag } }
    Counted: { tag: 4, doc: The new tally., fields: { serial: Whole, count: Whole } }
    Said: { tag: 5, doc: What a careless handler has computed., fields: { text: Text } }
  query:
    Journal: { tag: 1, doc: Reads the journal., fields: { seq: Whole } }
    Read: { tag: 2, doc: Reads a register., fields: { key: Text } }
    Head: { tag: 3, doc: Reads the end of the journal. }
    Sum: { tag: 4, doc: "Reads the end of the journal, and accounts at both ends of their table." }
    OwnTally: { tag: 5, doc: Reads the session's tally., fields: { fillingBytes: Whole } }
    Latest: { tag: 6, doc: Reads a page of the journal from its end., fields: { cursor: Text?, until: Text?, limit: Whole? } }
    Endless: { tag: 7, doc: Never ends. }
  queryResult:
    Page: { tag: 1, doc: A part of the journal., fields: { entries: Entries } }
    Holds: { tag: 2, doc: The value of a register., fields: { value: Whole } }
    Seen: { tag: 3, doc: "The end of the journal, and a sum.", fields: { seq: Whole, sum: Whole } }
    Tallied: { tag: 4, doc: The tally., fields: { count: Whole, notices: Whole, filling: Filling } }
    Listed: { tag: 5, doc: A page., fields: { rows: Entries, next: Text?, split: Text? } }
  serverRequest:
    Notice: { tag: 1, doc: The session's notices count from 1., fields: { serial: Whole } }
  work:
    Task: { tag: 1, doc: A job for any worker., fields: { name: Whole, plan: Text, readsAccounts: Flag } }
    Charge: { tag: 2, doc: A job for workers over HTTP., fields: { name: Whole, plan: Text, readsAccounts: Flag } }
    Export: { tag: 3, doc: Changes of accounts by their numbers., fields: { changes: Numbers } }
  workResult:
    Ok: { tag: 1, doc: The run that has done the job., fields: { run: Whole } }

flows:
  note: { ask: Note, answer: [Done] }
  trim: { ask: Trim, answer: [Written] }
  write: { ask: Write, answer: [Written] }
  swap: { ask: Swap, answer: [Written] }
  transfer: { ask: Transfer, answer: [Done], refusal: [Refused] }
  rename: { ask: Rename, answer: [Done], refusal: [Refused] }
  remember: { ask: Remember, answer: [Done] }
  stall: { ask: Stall, answer: [Done] }
  arm: { ask: Arm, answer: [Done] }
  disarm: { ask: Disarm, answer: [Done] }
  repeat: { ask: Repeat, answer: [Done] }
  add: { ask: Add, answer: [Done] }
  cancel: { ask: Cancel, answer: [Done] }
  bill: { ask: Bill, answer: [Done] }
  whose: { ask: Whose, answer: [Done] }
  ban: { ask: Ban, answer: [Done] }
  issue: { ask: Issue, answer: [Done] }
  count: { ask: Count, answer: [Counted] }
  journal: { ask: Journal, answer: [Page] }
  read: { ask: Read, answer: [Holds] }
  head: { ask: Head, answer: [Seen] }
  sum: { ask: Sum, answer: [Seen] }
  ownTally: { ask: OwnTally, answer: [Tallied] }
  latest: { ask: Latest, answer: [Listed] }
  misbehave: { ask: Misbehave, answer: [Said] }
  endless: { ask: Endless, answer: [Holds] }
  task: { ask: Task, answer: [Ok] }
  charge: { ask: Charge, answer: [Ok] }
  export: { ask: Export, answer: [Ok] }
