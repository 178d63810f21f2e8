# C002-range.yaml:33:9 C002 narrower: version 1: client.Order.id took 1..100 and takes 1..50
#    |
# 33 |         id: { type: u32, example: 7, range: "1..50", doc: "A value." }
#    |         ^^ older programs send values that are now refused; put it back, or allow it with --allow C002 --because TEXT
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
        id: { type: u32, example: 7, range: "1..100", doc: "A value." }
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
        id: { type: u32, example: 7, range: "1..50", doc: "A value." }
