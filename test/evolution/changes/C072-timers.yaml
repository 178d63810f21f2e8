# C072-timers.yaml:48:1 C072 timer: version 1: timer reminds is deleted
#    |
# 48 | timers: { ends: Name, starts: Id }
#    | ^^^^^^ pending timers would have no handler; put it back, and write removed: 2
#
# C072-timers.yaml:48:17 C072 timer: version 1: timer ends had the key number and has string
#    |
# 48 | timers: { ends: Name, starts: Id }
#    |                 ^^^^ pending timers have the old key; put it back, and write removed: 2, and add a timer with since for the new key
#
# C072-timers.yaml:48:31 note C072 timer: versions 1 and 2: timer starts is new
#    |
# 48 | timers: { ends: Name, starts: Id }
#    |                               ^^ if older versions never set it, write since: 2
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
  Order: { doc: A row., struct: { id: Id, user: Name } }
tables:
  orders: { tag: 1, row: Order, key: [id], indexes: { byUser: [user] } }
  drafts: { tag: 2, row: Order, key: [id] }
timers: { ends: Name, starts: Id }
messages:
  command: { Buy: { tag: 1, doc: Buys. } }
  result: { Bought: { tag: 1, doc: Yes. }, Later: { tag: 2, doc: Not yet. }, Closed: { tag: 3, doc: No. } }
flows:
  buy: { ask: Buy, answer: [Bought, Later] }
