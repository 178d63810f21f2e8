# C030-alias.yaml:28:3 C030 renamed: version 1: OrderId is the new name of the type Id: the bytes are unchanged, but programs that import Id no longer compile
#    |
# 28 |   OrderId: { type: u32, example: 7, doc: "A number." }
#    |   ^^^^^^^ keep Id, or allow it with --allow-source and release a new major version of the package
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
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  OrderId: { type: u32, example: 7, doc: "A number." }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        id: OrderId
