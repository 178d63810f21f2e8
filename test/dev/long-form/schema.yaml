# yaml-language-server: $schema=node_modules/hawser/schema/meta-schema.json
#
# The service: what it stores, and what clients may ask. At each save `npm run dev` generates src/generated, and
# the compiler shows what src/warehouse.ts lacks. node_modules/hawser/docs/reference/schema.md describes this language.

protocol: stock
doc: A small warehouse.

versions:
  1: { status: draft, packing: byte, doc: "The first release." }

frame: { version: u8, tag: u8 }

# The service keeps failed timers and jobs, and an operator can see and mend its rows.

# Each caller has these claims, and src/warehouse.ts has a rule for each call.
caller: Claims

types:
  Role:
    doc: What a caller is.
    enum: u8
    unknown: reject
    values:
      Admin: { tag: 1, doc: "Runs the warehouse." }
      Customer: { tag: 2, doc: "Buys from it." }
      Worker: { tag: 3, doc: "Deals with the supplier." }

  Claims: { doc: "What the server knows of a caller.", struct: { role: Role } }
  Item: { type: string<u8>, length: 1.., example: apples, doc: "Names a kind of item." }
  Count: { type: u53, example: 5, doc: "A number of items." }
  ReservationId: { type: u53, example: 17, doc: "Names a reservation." }
  Shelf: { doc: "The items of one kind that are not reserved.", struct: { item: Item, count: Count } }
  Reservation: { doc: "Items that are set aside.", struct: { id: ReservationId, item: Item, count: Count } }

tables:
  shelves: { tag: 1, row: Shelf, key: [item], doc: "What is in stock." }
  reservations: { tag: 2, row: Reservation, key: [id], doc: "What is set aside." }

timers:
  reservationEnds: { key: ReservationId, doc: "Puts reserved items back on their shelf." }

messages:
  command:
    Add:
      tag: 1
      doc: Put items into the warehouse.
      fields:
        item: Item
        count: Count

    Reserve:
      tag: 2
      doc: Set items aside for a minute.
      fields:
        item: Item
        count: Count

    Order:
      tag: 3
      doc: Have a worker fetch items from the supplier.
      fields:
        item: Item
        count: Count

  result:
    Done: { tag: 1, doc: "This many items are on the shelf now.", fields: { count: Count } }
    Reserved: { tag: 2, doc: "The items are set aside.", fields: { id: ReservationId } }
    TooFew: { tag: 3, doc: "Only this many items are on the shelf.", fields: { count: Count } }
    Ordered: { tag: 4, doc: "The order waits for a worker." }

  query:
    Read: { tag: 1, doc: "Ask how many items are on the shelf.", fields: { item: Item } }

  queryResult:
    Stock: { tag: 1, doc: "The number of items.", fields: { count: Count } }

  work:
    Fetch: { tag: 1, doc: "Fetch items from the supplier.", fields: { item: Item, count: Count } }

  workResult:
    Fetched: { tag: 1, doc: "The supplier has delivered this many.", fields: { count: Count } }

flows:
  add: { ask: Add, answer: [Done] }
  reserve: { ask: Reserve, answer: [Reserved], refusal: [TooFew] }
  order: { ask: Order, answer: [Ordered] }
  read: { ask: Read, answer: [Stock] }
  fetch: { ask: Fetch, answer: [Fetched] }
