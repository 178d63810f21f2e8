# C003-size-in-another-unit-is-fine.yaml:23:6 note C061 prose: the schema changed in its docs, units, deprecations, examples or limits only
#    |
# 23 | doc: A shop.
#    |      ^^^^^^^
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8, maxSize: 1MiB }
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
frame: { version: u8, tag: u8, maxSize: 1024KiB }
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
