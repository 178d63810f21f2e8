# C060-failure-without-version.yaml:41:5 note C013 new member: version 1: message server.Failed (tag 3) is new; older peers refuse it
#    |
# 41 |     Failed: { tag: 3, doc: "A message." }
#    |     ^^^^^^
#
# C060-failure-without-version.yaml:44:3 C060 flow: version 1: flow order had no failure and has failure: Failed
#    |
# 44 |   order: { ask: Order, answer: [Done], match: id }
#    |   ^^^^^ remove failure, because older clients cannot read a new answer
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
  server:
    Done: { tag: 1, doc: "Done.", fields: { index: Id, a: Flag, b: Flag } }
    Failed: { tag: 3, doc: "A message." }
calls: { failure: Failed }
flows:
  order: { ask: Order, answer: [Done], match: id }
