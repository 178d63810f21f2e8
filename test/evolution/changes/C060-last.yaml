# C060-last.yaml:47:3 C060 flow: version 1: flow order no longer ends with Failed
#    |
# 47 |   order: { ask: Order, answer: [Done, Failed], last: [Done], match: id }
#    |   ^^^^^ put it back, and add a new flow with a new request; peers rely on how a call goes on and ends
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
    Order:
      tag: 1
      doc: Order things.
      fields:
        id: Id
        other: Id
  server:
    Done: { tag: 1, doc: "Done.", fields: { id: Id, other: Id } }
    Failed: { tag: 2, doc: "Failed.", fields: { id: Id, other: Id } }
flows:
  order: { ask: Order, answer: [Done, Failed], match: id }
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
    Order:
      tag: 1
      doc: Order things.
      fields:
        id: Id
        other: Id
  server:
    Done: { tag: 1, doc: "Done.", fields: { id: Id, other: Id } }
    Failed: { tag: 2, doc: "Failed.", fields: { id: Id, other: Id } }
flows:
  order: { ask: Order, answer: [Done, Failed], last: [Done], match: id }
