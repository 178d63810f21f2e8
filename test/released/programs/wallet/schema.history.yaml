# The long form of the last release. `hawser release` writes it. Keep it under version control, and do not edit it.
protocol: wallet
doc: A service with what format 4 of the log and the state on disk keep.
versions:
  1: { status: frozen, packing: byte, doc: "-" }
  2: { status: frozen, packing: byte, doc: "-" }
frame: { version: u16, tag: u16 }
systemTables: { since: 1 }
strict: { since: 1 }
types:
  EventsRow:
    doc: "-"
    struct:
      text: { type: string<v32>, example: text, doc: "-" }
      times: { type: i53, example: 1, doc: "-" }
  Payment:
    doc: "-"
    struct:
      euros: { type: f64, removed: 2, elsewhere: absent, finite: true, example: 1, doc: "-" }
      id: { type: u53, example: 1, doc: "-" }
      note: { type: string<v32>?, removed: 2, elsewhere: absent, ignorable: true, dropped: { since: 2, value: null }, example: text, doc: "-" }
      payee: { type: string<v32>, example: text, doc: "-" }
      token: { type: string<v32>, example: text, doc: "-" }
      cents: { type: i53, since: 2, elsewhere: absent, example: 1, doc: "-" }
tables:
  events: { tag: 2314, row: EventsRow, key: [ text ], doc: "-" }
  payments: { tag: 18362, row: Payment, key: [ id ], indexes: { byPayee: [ payee ] }, doc: "-" }
messages:
  command:
    Note:
      tag: 16842
      doc: "-"
      fields:
        text: { type: string<v32>, example: text, doc: "-" }
    Pay:
      tag: 7770
      doc: "-"
      fields:
        cents: { type: i53, example: 1, doc: "-" }
        payee: { type: string<v32>, example: text, doc: "-" }
    Scan:
      tag: 4302
      doc: "-"
      fields:
        reads: { type: i53, example: 1, doc: "-" }
    Spin:
      tag: 12214
      doc: "-"
  result:
    NoteResult:
      tag: 820
      doc: "-"
    PayResult:
      tag: 24446
      doc: "-"
      fields:
        id: { type: u53, example: 1, doc: "-" }
        token: { type: string<v32>, example: text, doc: "-" }
    ScanResult:
      tag: 12265
      doc: "-"
    SpinResult:
      tag: 22589
      doc: "-"
  query:
    Payments:
      tag: 16297
      doc: "-"
  queryResult:
    PaymentsResult:
      tag: 260
      doc: "-"
      fields:
        byId: { type: "list<v32, Payment>", doc: "-" }
        byPayee: { type: "list<v32, Payment>", doc: "-" }
  work:
    Transfer:
      tag: 17976
      doc: "-"
      fields:
        euros: { type: f64, removed: 2, elsewhere: absent, finite: true, example: 1, doc: "-" }
        id: { type: u53, example: 1, doc: "-" }
        cents: { type: i53, since: 2, elsewhere: absent, example: 1, doc: "-" }
  workResult:
    TransferResult:
      tag: 13963
      doc: "-"
flows:
  note: { ask: Note, answer: [ NoteResult ] }
  pay: { ask: Pay, answer: [ PayResult ] }
  payments: { ask: Payments, answer: [ PaymentsResult ] }
  scan: { ask: Scan, answer: [ ScanResult ] }
  spin: { ask: Spin, answer: [ SpinResult ] }
  transfer: { ask: Transfer, answer: [ TransferResult ] }
shortForm:
  format: 1
  conversions:
    toCents: { since: 2, sites: [ { owner: Payment, from: [ euros ], to: [ cents ] }, { owner: work.Transfer, from: [ euros ], to: [ cents ] } ] }
