protocol: ledger
doc: A ledger whose second version adds a currency to each entry.
versions:
  1: { status: draft, packing: byte, doc: The first release. }
  2: { status: draft, packing: byte, doc: Entries have a currency. }
frame: { version: u8, tag: u8 }
systemTables: { since: 1 }
types:
  Count: { type: u53, example: 1, doc: A number. }
  Text: { type: string<u16>, example: a, doc: A text. }
  Entry:
    doc: A transfer.
    struct:
      id: Count
      from: Text
      ref: Text
      at: Count
      note: Text
      currency: { type: Text?, since: 2, ignorable: true }
tables:
  entries: { tag: 1, row: Entry, key: [id], indexes: { byFrom: [from, at], byRef: [ref] } }
messages:
  command:
    Put: { tag: 1, doc: Writes entries., fields: { first: Count, count: Count, at: Count } }
  result: { Done: { tag: 1, doc: The entries are stored. } }
  query: { Get: { tag: 1, doc: Reads an entry., fields: { id: Count } } }
  queryResult: { Found: { tag: 1, doc: The entry., fields: { entry: Entry } } }
  work: { Export: { tag: 1, doc: Copies an entry to another system., fields: { entry: Entry } } }
  workResult: { Exported: { tag: 1, doc: The other system has the entry. } }
flows:
  put: { ask: Put, answer: [Done] }
  get: { ask: Get, answer: [Found] }
  export: { ask: Export, answer: [Exported] }
