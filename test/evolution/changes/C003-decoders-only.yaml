# C003-decoders-only.yaml:33:9 note C003 wider: versions 1 and 2: client.Order.id took 1..50 and takes any (when encoding 1..50); encoders send the same as before
#    |
# 33 |         id: { type: u32, example: 7, range: "1..50", check: encode, doc: "A value." }
#    |         ^^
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
        id: { type: u32, example: 7, range: "1..50", doc: "A value." }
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
        id: { type: u32, example: 7, range: "1..50", check: encode, doc: "A value." }
