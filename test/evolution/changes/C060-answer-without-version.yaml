# C060-answer-without-version.yaml:41:5 note C013 new member: version 1: message server.Late (tag 2) is new; older peers refuse it
#    |
# 41 |     Late: { tag: 2, doc: "A message." }
#    |     ^^^^
#
# C060-answer-without-version.yaml:43:3 C060 flow: version 1: flow order has the new answer Late
#    |
# 43 |   order: { ask: Order, answer: [Done, Late], match: id }
#    |   ^^^^^ older clients cannot read it; take it out of this flow, and add a new flow with a new request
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
    Late: { tag: 2, doc: "A message." }
flows:
  order: { ask: Order, answer: [Done, Late], match: id }
