# yaml-language-server: $schema=../../schema/meta-schema.json
protocol: orders
doc: The orders of a shop, for the benchmark of tables.

frame: { version: u8, tag: u8, maxSize: 1MiB }

types:
  Id: { type: u53, example: 1, doc: "A number." }
  Name: { type: string<u8>, length: 1..64, example: user-1, doc: "A name." }

  Order:
    doc: One purchase.
    struct:
      id: Id
      user: Name
      seat: Name
      price: { type: u32, example: 4500, doc: "In cents." }
      at: { type: u53, unit: ms, example: 1767225600000, doc: "When it was made." }
      isPaid: { type: bool, example: true, doc: "Whether it is paid." }

tables:
  plain: { tag: 1, row: Order, key: [id] }
  indexed: { tag: 2, row: Order, key: [id], indexes: { byUser: [user] } }
  thrice: { tag: 3, row: Order, key: [id], indexes: { byUser: [user], bySeat: [seat], byTime: [at] } }

messages:
  command:
    Add: { tag: 1, doc: "Adds orders.", fields: { orders: { type: "list<u16, Order>", doc: "The orders." } } }
    Pay: { tag: 2, doc: "Reads an order and changes it.", fields: { id: Id } }

  result:
    Done: { tag: 1, doc: "The command is applied.", fields: { count: Id } }

  snapshot:
    Kept: { tag: 1, doc: "One order of the Map.", fields: { order: Order } }

flows:
  add: { ask: Add, answer: [Done] }
  pay: { ask: Pay, answer: [Done] }
