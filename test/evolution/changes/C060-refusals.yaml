# C060-refusals.yaml:48:3 warning C060 flow: version 1: flow buy now has Later as a refusal
#    |
# 48 |   buy: { ask: Buy, answer: [Bought], refusal: [Later, Closed] }
#    |   ^^^ the bytes are unchanged, but programs may wait for an answer that the old flow promised
#
# C060-refusals.yaml:48:3 warning C060 flow: version 1: flow buy has the new answer Closed
#    |
# 48 |   buy: { ask: Buy, answer: [Bought], refusal: [Later, Closed] }
#    |   ^^^ older clients do not expect it; add a message with since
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
timers: { ends: Id, reminds: Name }
messages:
  command: { Buy: { tag: 1, doc: Buys. } }
  result: { Bought: { tag: 1, doc: Yes. }, Later: { tag: 2, doc: Not yet. }, Closed: { tag: 3, doc: No. } }
flows:
  buy: { ask: Buy, answer: [Bought], refusal: [Later, Closed] }
