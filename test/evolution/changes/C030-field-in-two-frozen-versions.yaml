# C030-field-in-two-frozen-versions.yaml:33:9 C030 renamed: versions 1 and 2: client.Order.orderId is the new name of id: the bytes are unchanged, but programs that use id no longer compile
#    |
# 33 |         orderId: { type: u32, example: 7, doc: "A value." }
#    |         ^^^^^^^ keep id, or allow it with --allow-source and release a new major version of the package
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: frozen, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types: {}
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        id: { type: u32, example: 7, doc: "A value." }
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: frozen, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types: {}
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        orderId: { type: u32, example: 7, doc: "A value." }
