# C060-request-that-had-no-flow.yaml:38:3 C060 flow: version 1: flow note has the request Note, which had no flow
#    |
# 38 |   note: { ask: Note, answer: [Done], match: id }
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
flows:
  order: { ask: Order, answer: [Done], match: id }
  note: { ask: Note, answer: [Done], match: id }
