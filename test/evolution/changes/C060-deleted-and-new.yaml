# C060-deleted-and-new.yaml:51:1 warning C060 flow: version 1: flow order is deleted
#    |
# 51 | flows:
#    | ^^^^^ the bytes are unchanged, but programs may wait for an answer that the old flow promised
#
# C060-deleted-and-new.yaml:52:3 note C060 flow: versions 1 and 2: flow ordering is new
#    |
# 52 |   ordering: { ask: Order, answer: [Done, Failed], match: id }
#    |   ^^^^^^^^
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
  ordering: { ask: Order, answer: [Done, Failed], match: id }
