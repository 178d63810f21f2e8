# C001-type-of-alias.yaml:29:3 C001 wire: version 1: Id was u32 and is u53
#    |
# 29 |   Id: { type: u53, example: 7, doc: "A number." }
#    |   ^^ keep the old form with before: { 2: { type: u32 } }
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
        a: Id
        b: Id
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  Id: { type: u53, example: 7, doc: "A number." }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        a: Id
        b: Id
