# C060-request-in-the-first-flows.yaml:35:3 note C060 flow: versions 1 and 2: flow order is new
#    |
# 35 |   order: { ask: Order, answer: [Done], match: id }
#    |   ^^^^^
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
