# C002-smaller-frames.yaml:27:41 C002 narrower: version 1: frame.maxSize was 67108864 bytes and is 1048576 bytes
#    |
# 27 | frame: { version: u8, tag: u8, maxSize: 1MiB }
#    |                                         ^^^^ put it back, because older programs send larger frames; or allow it with --allow C002 --because TEXT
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
