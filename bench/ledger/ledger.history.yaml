# The long form of the last release. `hawser release` writes it. Keep it under version control, and do not edit it.
protocol: ledger
doc: "A ledger that only grows: the workload of the benchmark `ledger`."
versions:
  1: { status: frozen, packing: byte, doc: "-" }
frame: { version: u16, tag: u16 }
systemTables: { since: 1 }
strict: { since: 1 }
types:
  Account:
    doc: "-"
    struct:
      balance: { type: i53, example: 1, doc: "-" }
      id: { type: u53, example: 1, doc: "-" }
  Entry:
    doc: "-"
    struct:
      amount: { type: i53, example: 1, doc: "-" }
      at: { type: i53, unit: ms, example: 1, doc: "-" }
      from: { type: u53, example: 1, doc: "-" }
      id: { type: u53, example: 1, doc: "-" }
      ref: { type: string<v32>, example: text, doc: "-" }
      to: { type: u53, example: 1, doc: "-" }
tables:
  accounts: { tag: 21058, row: Account, key: [ id ], doc: "-" }
  entries: { tag: 19409, row: Entry, key: [ id ], indexes: { byPayer: [ from, at ], byRef: [ ref ] }, doc: "-" }
messages:
  command:
    Fill:
      tag: 29173
      doc: Adds entries without an amount, for consecutive accounts.
      fields:
        from: { type: u53, example: 1, doc: "-" }
        refs: { type: "list<v32, string<v32>>", example: [ text ], doc: "-" }
    Transfer:
      tag: 17976
      doc: "-"
      fields:
        amount: { type: i53, example: 1, doc: "-" }
        from: { type: u53, example: 1, doc: "-" }
        ref: { type: string<v32>, example: text, doc: "-" }
        to: { type: u53, example: 1, doc: "-" }
  result:
    FillResult:
      tag: 8184
      doc: "-"
    TransferResult:
      tag: 13963
      doc: "-"
      fields:
        balance: { type: i53, example: 1, doc: "-" }
  query:
    CountEntries:
      tag: 23074
      doc: "-"
      fields:
        from: { type: u53, example: 1, doc: "-" }
        to: { type: u53, example: 1, doc: "-" }
    GetEntries:
      tag: 4900
      doc: "-"
      fields:
        ids: { type: "list<v32, u53>", example: [ 1 ], doc: "-" }
    GetTotals:
      tag: 20553
      doc: "-"
    ListEntries:
      tag: 6154
      doc: The newest of each payer.
      fields:
        limit: { type: i53, example: 1, doc: "-" }
        payers: { type: "list<v32, u53>", example: [ 1 ], doc: "-" }
  queryResult:
    CountEntriesResult:
      tag: 29846
      doc: "-"
      fields:
        found: { type: i53, example: 1, doc: "-" }
    GetEntriesResult:
      tag: 2378
      doc: "-"
      fields:
        found: { type: i53, example: 1, doc: "-" }
    GetTotalsResult:
      tag: 12156
      doc: "-"
      fields:
        entries: { type: i53, example: 1, doc: "-" }
        turnover: { type: i53, example: 1, doc: "-" }
    ListEntriesResult:
      tag: 10131
      doc: "-"
      fields:
        found: { type: i53, example: 1, doc: "-" }
flows:
  countEntries: { ask: CountEntries, answer: [ CountEntriesResult ] }
  fill: { ask: Fill, answer: [ FillResult ] }
  getEntries: { ask: GetEntries, answer: [ GetEntriesResult ] }
  getTotals: { ask: GetTotals, answer: [ GetTotalsResult ] }
  listEntries: { ask: ListEntries, answer: [ ListEntriesResult ] }
  transfer: { ask: Transfer, answer: [ TransferResult ] }
shortForm:
  format: 1
