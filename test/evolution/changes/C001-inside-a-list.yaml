# C001-inside-a-list.yaml:33:9 C001 wire: version 1: client.Order.items (element) was u8 and is u16
#    |
# 33 |         items: { type: "list<u16, u16>", example: [1], doc: "A value." }
#    |         ^^^^^ keep the old form with before: { 2: { type: u8 } }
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
        items: { type: "list<u16, u8>", example: [1], doc: "A value." }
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
        items: { type: "list<u16, u16>", example: [1], doc: "A value." }
