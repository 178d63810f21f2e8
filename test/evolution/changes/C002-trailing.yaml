# C002-trailing.yaml:25:1 C002 narrower: version 1: frame.trailing was ignore and is reject
#    |
# 25 | frame: { version: u8, tag: u8 }
#    | ^^^^^ older programs may send bytes after the last field; write ignore
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8, trailing: ignore }
types: {}
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        id: { type: u32, example: 7, doc: "A number." }
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types: {}
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        id: { type: u32, example: 7, doc: "A number." }
