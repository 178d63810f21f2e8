# C002-count.yaml:33:9 C002 narrower: version 1: client.Order.m took any and takes ..9
#    |
# 33 |         m: { type: "list<u16, u8>", example: [1], count: "..9", doc: "A value." }
#    |         ^ older programs send values that are now refused; put it back, or allow it with --allow C002 --because TEXT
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
        m: { type: "list<u16, u8>", example: [1], doc: "A value." }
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
        m: { type: "list<u16, u8>", example: [1], count: "..9", doc: "A value." }
