# C003-larger-frames.yaml:27:41 warning C003 wider: version 1: frame.maxSize was 1048576 bytes and is 8388608 bytes
#    |
# 27 | frame: { version: u8, tag: u8, maxSize: 8MiB }
#    |                                         ^^^^ put it back, because older readers stop at a larger frame; or allow it with --allow C003 --because TEXT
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
frame: { version: u8, tag: u8, maxSize: 8MiB }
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
