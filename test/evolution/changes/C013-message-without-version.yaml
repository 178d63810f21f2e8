# C013-message-without-version.yaml:44:5 note C013 new member: version 1: message client.Peek (tag 2) is new; older peers refuse it
#    |
# 44 |     Peek: { tag: 2, doc: "A message." }
#    |     ^^^^
#
# C013-message-without-version.yaml:47:5 note C013 new member: version 1: message server.Peeked (tag 2) is new; older peers refuse it
#    |
# 47 |     Peeked: { tag: 2, doc: "A message." }
#    |     ^^^^^^
#
# C013-message-without-version.yaml:50:3 note C060 flow: version 1: flow peek is new
#    |
# 50 |   peek: { ask: Peek, answer: [Peeked], match: id }
#    |   ^^^^
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame:
  header: { length: length<u16>, id: Id, kind: tag<u8> }
types:
  Id: { type: u8, example: 7, doc: "A number." }
  Flag: { type: bool, doc: "Yes or no." }
messages:
  client:
    Order: { tag: 1, doc: "Orders." }
  server:
    Done: { tag: 1, doc: "Done.", fields: { index: Id, a: Flag, b: Flag } }
flows:
  order: { ask: Order, answer: [Done], match: id }
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame:
  header: { length: length<u16>, id: Id, kind: tag<u8> }
types:
  Id: { type: u8, example: 7, doc: "A number." }
  Flag: { type: bool, doc: "Yes or no." }
messages:
  client:
    Order: { tag: 1, doc: "Orders." }
    Peek: { tag: 2, doc: "A message." }
  server:
    Done: { tag: 1, doc: "Done.", fields: { index: Id, a: Flag, b: Flag } }
    Peeked: { tag: 2, doc: "A message." }
flows:
  order: { ask: Order, answer: [Done], match: id }
  peek: { ask: Peek, answer: [Peeked], match: id }
