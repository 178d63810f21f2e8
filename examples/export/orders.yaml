# yaml-language-server: $schema=../../schema/meta-schema.json
protocol: orders
doc: Orders, whose changes are exported to a database.

versions:
  1: { status: draft, packing: byte, doc: "The service before its export." }
  2: { status: draft, packing: byte, doc: "Each change is exported." }

frame: { version: u8, tag: u8, maxSize: 1MiB }

systemTables: { since: 1 }

types:
  OrderId: { type: u53, example: 17, doc: "Identifies an order." }
  Item: { type: string<u8>, example: apples, doc: "What is ordered." }
  Time: { type: u53, as: instant, unit: ms, example: 1767225600000, doc: "A time since the Unix epoch." }
  IsShipped: { type: bool, doc: "An order is open until it is shipped." }
  Serial: { type: u53, example: 1, doc: "Counts the changes from 1, without gaps." }
  Name: { type: string<u8>, example: orders, doc: "Names a table." }
  Order: { doc: "One order.", struct: { id: OrderId, item: Item, isShipped: IsShipped, changedAt: Time } }
  OrderList: { type: "list<u16, Order>", doc: "Orders by their ids." }
  Changes: { type: "list<u16, Change>", doc: "Changes by their serials." }
  Feed: { doc: "The last change of a table.", struct: { name: Name, serial: Serial } }

  Change:
    doc: One change of an order.
    struct:
      serial: Serial
      at: Time
      id: OrderId
      order: { type: Order?, doc: "The order after the change. A deleted one is absent." }

tables:
  orders: { tag: 1, row: Order, key: [id], indexes: { byAge: [isShipped, changedAt] }, doc: "Open and recent orders." }
  feeds: { tag: 2, row: Feed, key: [name], since: 2, doc: "Numbers the changes." }

timers:
  cleanUp: { key: Name, since: 2, doc: "Removes old rows, which only the database keeps." }

messages:
  command:
    Place: { tag: 1, doc: "Adds an order.", fields: { item: Item } }
    Ship: { tag: 2, doc: "Marks an open order as shipped.", fields: { id: OrderId } }
    Cancel: { tag: 3, doc: "Deletes an open order.", fields: { id: OrderId } }

  result:
    Done: { tag: 1, doc: "This order has changed.", fields: { id: OrderId } }
    NotOpen: { tag: 2, doc: "No open order has this id." }

  query:
    GetOrders: { tag: 1, doc: "Asks for the next 1,000 orders.", fields: { after: OrderId } }

  queryResult:
    Orders: { tag: 1, doc: "One page.", fields: { orders: OrderList } }

  work:
    Export: { tag: 1, since: 2, doc: "Writes changes to the database.", fields: { changes: Changes } }

  workResult:
    Exported: { tag: 1, since: 2, doc: "The database has committed them." }

flows:
  place: { ask: Place, answer: [Done] }
  ship: { ask: Ship, answer: [Done], refusal: [NotOpen] }
  cancel: { ask: Cancel, answer: [Done], refusal: [NotOpen] }
  list: { ask: GetOrders, answer: [Orders] }
  export: { ask: Export, answer: [Exported] }
