# The long form of the last release. `hawser release` writes it. Keep it under version control, and do not edit it.
protocol: orders
doc: Orders, whose changes are exported to a database.
versions:
  1: { status: frozen, packing: byte, doc: "-" }
  2: { status: frozen, packing: byte, doc: "-" }
frame: { version: u16, tag: u16 }
systemTables: { since: 1 }
types:
  Order:
    doc: Open and recent orders.
    struct:
      changedAt: { type: i53, unit: ms, doc: "-", example: 1 }
      id: { type: u53, doc: "-", example: 1 }
      isShipped: { type: bool, doc: "-", example: true }
      item: { type: string<v32>, doc: "-", example: text }
  Change:
    doc: "-"
    struct:
      at: { type: i53, unit: ms, doc: "-", example: 1 }
      id: { type: u53, doc: "-", example: 1 }
      order: { type: Order?, doc: The order after the change. A deleted one is absent. }
      serial: { type: u53, doc: "Counts the changes from 1, without gaps.", example: 1 }
  CleanUpKey:
    type: string<v32>
    doc: "-"
    example: text
  FeedsRow:
    doc: The last change of each table.
    struct:
      name: { type: string<v32>, doc: "-", example: text }
      serial: { type: u53, doc: "-", example: 1 }
tables:
  orders: { tag: 29388, row: Order, key: [ id ], indexes: { byAge: [ isShipped, changedAt ] }, doc: Open and recent orders. }
  feeds: { tag: 9980, row: FeedsRow, key: [ name ], since: 2, doc: The last change of each table. }
timers:
  cleanUp: { key: CleanUpKey, since: 2, doc: "Removes old rows, which only the database keeps." }
messages:
  command:
    Cancel:
      tag: 22023
      doc: "-"
      fields:
        id: { type: u53, doc: "-", example: 1 }
    Place:
      tag: 14669
      doc: "-"
      fields:
        item: { type: string<v32>, doc: "-", example: text }
    Ship:
      tag: 11080
      doc: "-"
      fields:
        id: { type: u53, doc: "-", example: 1 }
  result:
    Done:
      tag: 21982
      doc: "-"
      fields:
        id: { type: u53, doc: "-", example: 1 }
    NotOpen:
      tag: 19175
      doc: "-"
  query:
    GetOrders:
      tag: 25186
      doc: The next 1,000 orders.
      fields:
        after: { type: u53, doc: "-", example: 1 }
  queryResult:
    Orders:
      tag: 9134
      doc: "-"
      fields:
        orders: { type: "list<v32, Order>", doc: "-" }
  work:
    Export:
      tag: 18422
      since: 2
      doc: Writes changes to the database.
      fields:
        changes: { type: "list<v32, Change>", doc: "-" }
  workResult:
    Exported:
      tag: 15973
      since: 2
      doc: "-"
flows:
  cancel: { ask: Cancel, answer: [ Done ], refusal: [ NotOpen ] }
  getOrders: { ask: GetOrders, answer: [ Orders ] }
  place: { ask: Place, answer: [ Done ] }
  ship: { ask: Ship, answer: [ Done ], refusal: [ NotOpen ] }
  export: { ask: Export, answer: [ Exported ] }
shortForm:
  format: 1
  migrations:
    exportOrders: { table: orders, since: 2 }
