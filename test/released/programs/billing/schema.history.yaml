# The long form of the last release. `hawser release` writes it. Keep it under version control, and do not edit it.
protocol: billing
doc: A service with one of everything that format 3 of the log and of the tables keep.
versions:
  1: { status: frozen, packing: byte, doc: "-" }
  2: { status: frozen, packing: byte, doc: "-" }
frame: { version: u16, tag: u16 }
systemTables: { since: 1 }
caller: Claims
types:
  Claims:
    doc: "-"
    struct:
      tenant: { type: string<v32>, length: ..40, example: text, doc: "-" }
  EventsRow:
    doc: "-"
    struct:
      text: { type: string<v32>, example: text, doc: "-" }
      times: { type: i53, example: 1, doc: "-" }
  Invoice:
    doc: "-"
    struct:
      cents: { type: i53, before: { 2: { name: amount } }, example: 1, doc: "-" }
      id: { type: u53, example: 1, doc: "-" }
      status: { type: Status }
  ReminderKey:
    type: u53
    example: 1
    doc: "-"
  Status:
    doc: "-"
    enum: u16
    values:
      Open: { tag: 1, doc: "-" }
      Paid: { tag: 2, doc: "-" }
      Late: { tag: 3, since: 2, olderAs: Open, doc: "-" }
  MarksRow:
    doc: "-"
    struct:
      id: { type: u53, example: 1, doc: "-" }
      index: { type: i53, example: 1, doc: "-" }
tables:
  events: { tag: 2314, row: EventsRow, key: [ text ], doc: "-" }
  invoices: { tag: 11301, row: Invoice, key: [ id ], doc: "-" }
  marks: { tag: 12645, row: MarksRow, key: [ id ], since: 2, doc: "-" }
timers:
  reminder: { key: ReminderKey, doc: "-" }
messages:
  command:
    Bill:
      tag: 13509
      doc: "-"
      fields:
        cents: { type: i53, example: 1, doc: "-" }
    Publish:
      tag: 10620
      doc: "-"
      fields:
        line: { type: string<v32>, example: text, doc: "-" }
        texts: { type: "list<v32, string<v32>>", example: [ text ], doc: "-" }
    Remind:
      tag: 29036
      doc: "-"
      fields:
        id: { type: u53, example: 1, doc: "-" }
  result:
    BillResult:
      tag: 6294
      doc: "-"
      fields:
        id: { type: u53, example: 1, doc: "-" }
    PublishResult:
      tag: 13909
      doc: "-"
    RemindResult:
      tag: 2967
      doc: "-"
  query:
    Invoices:
      tag: 16230
      doc: "-"
      fields:
        cursor: { type: string<v32>?, example: text, doc: The next of the page before. Leave it out for the first page. }
        limit: { type: i53?, range: 1.., example: 1, doc: "The most rows. Default: 20." }
        until: { type: string<v32>?, example: text, doc: "For live lists: a cursor or end, up to which the page goes." }
  queryResult:
    InvoicesResult:
      tag: 24116
      doc: "-"
      fields:
        next: { type: string<v32>?, example: text, doc: "The cursor of the next page, if there is one. A page with it may be short or empty." }
        rows: { type: "list<v32, Invoice>", doc: The rows of this page. }
        split: { type: string<v32>?, example: text, doc: "For live lists: the cursor at which to divide a page that has grown." }
  work:
    Charge:
      tag: 25327
      doc: "-"
      fields:
        id: { type: u53, example: 1, doc: "-" }
    Export:
      tag: 18422
      doc: "-"
      fields:
        texts: { type: "list<v32, string<v32>>", example: [ text ], doc: "-" }
  workResult:
    ChargeResult:
      tag: 21365
      doc: "-"
    ExportResult:
      tag: 26369
      doc: "-"
flows:
  bill: { ask: Bill, answer: [ BillResult ] }
  charge: { ask: Charge, answer: [ ChargeResult ] }
  export: { ask: Export, answer: [ ExportResult ] }
  invoices: { ask: Invoices, answer: [ InvoicesResult ] }
  publish: { ask: Publish, answer: [ PublishResult ] }
  remind: { ask: Remind, answer: [ RemindResult ] }
shortForm:
  format: 1
  migrations:
    addFee: { table: invoices, since: 2 }
