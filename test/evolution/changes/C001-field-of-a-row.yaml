# C001-field-of-a-row.yaml:34:62 C001 wire: version 1: field Order.price is new, but the layout of a frozen version cannot change
#    |
# 34 |   Order: { doc: A row., struct: { id: Id, user: Name, price: Id } }
#    |                                                              ^^ write since: 2
protocol: shop
doc: A service.
versions:
  1: { status: frozen, packing: byte, doc: First. }
  2: { status: draft, packing: byte, doc: Second. }
frame: { version: u8, tag: u8 }
types:
  Id: { type: u32, example: 7, doc: A number. }
  Name: { type: string<u8>, example: ada, doc: A name. }
  Order: { doc: A row., struct: { id: Id, user: Name } }
tables:
  orders: { tag: 1, row: Order, key: [id], indexes: { byUser: [user] } }
  drafts: { tag: 2, row: Order, key: [id] }
timers: { ends: Id, reminds: Name }
messages:
  command: { Buy: { tag: 1, doc: Buys. } }
  result: { Bought: { tag: 1, doc: Yes. }, Later: { tag: 2, doc: Not yet. }, Closed: { tag: 3, doc: No. } }
flows:
  buy: { ask: Buy, answer: [Bought, Later] }
---
protocol: shop
doc: A service.
versions:
  1: { status: frozen, packing: byte, doc: First. }
  2: { status: draft, packing: byte, doc: Second. }
frame: { version: u8, tag: u8 }
types:
  Id: { type: u32, example: 7, doc: A number. }
  Name: { type: string<u8>, example: ada, doc: A name. }
  Order: { doc: A row., struct: { id: Id, user: Name, price: Id } }
tables:
  orders: { tag: 1, row: Order, key: [id], indexes: { byUser: [user] } }
  drafts: { tag: 2, row: Order, key: [id] }
timers: { ends: Id, reminds: Name }
messages:
  command: { Buy: { tag: 1, doc: Buys. } }
  result: { Bought: { tag: 1, doc: Yes. }, Later: { tag: 2, doc: Not yet. }, Closed: { tag: 3, doc: No. } }
flows:
  buy: { ask: Buy, answer: [Bought, Later] }
