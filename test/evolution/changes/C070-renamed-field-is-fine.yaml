# C070-renamed-field-is-fine.yaml:34:43 C030 renamed: version 1: Order.number is the new name of id: the bytes are unchanged, but programs that use id no longer compile
#    |
# 34 |   Order: { doc: A row., struct: { number: Id, user: Name } }
#    |                                           ^^ keep id, or allow it with --allow-source and release a new major version of the package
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
  Order: { doc: A row., struct: { number: Id, user: Name } }
tables:
  orders: { tag: 1, row: Order, key: [number], indexes: { byUser: [user] } }
  drafts: { tag: 2, row: Order, key: [number] }
timers: { ends: Id, reminds: Name }
messages:
  command: { Buy: { tag: 1, doc: Buys. } }
  result: { Bought: { tag: 1, doc: Yes. }, Later: { tag: 2, doc: Not yet. }, Closed: { tag: 3, doc: No. } }
flows:
  buy: { ask: Buy, answer: [Bought, Later] }
