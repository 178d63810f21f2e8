# C060-request-that-had-no-flow-and-a-new-answer.yaml:41:5 note C010 new member: version 2: message server.Ack (tag 2) is new
#    |
# 41 |     Ack: { tag: 2, since: 2, doc: "Noted.", fields: { id: Id } }
#    |     ^^^
#
# C060-request-that-had-no-flow-and-a-new-answer.yaml:44:3 C060 flow: version 1: flow note has the request Note, which had no flow
#    |
# 44 |   note: { ask: Note, answer: [Ack], match: id }
#    |   ^^^^ declare a new message in place of Note, which older peers send and handle without a flow
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  Id: { type: u32, example: 7, doc: "A number." }
messages:
  client:
    Order: { tag: 1, doc: "Order things.", fields: { id: Id } }
    Note: { tag: 2, doc: "Has no answer.", fields: { id: Id } }
  server:
    Done: { tag: 1, doc: "Done.", fields: { id: Id } }
flows:
  order: { ask: Order, answer: [Done], match: id }
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  Id: { type: u32, example: 7, doc: "A number." }
messages:
  client:
    Order: { tag: 1, doc: "Order things.", fields: { id: Id } }
    Note: { tag: 2, doc: "Has no answer.", fields: { id: Id } }
  server:
    Done: { tag: 1, doc: "Done.", fields: { id: Id } }
    Ack: { tag: 2, since: 2, doc: "Noted.", fields: { id: Id } }
flows:
  order: { ask: Order, answer: [Done], match: id }
  note: { ask: Note, answer: [Ack], match: id }
