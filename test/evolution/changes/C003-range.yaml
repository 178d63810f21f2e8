# C003-range.yaml:33:9 warning C003 wider: version 1: client.Order.id took 1..50 and takes 1..100
#    |
# 33 |         id: { type: u32, example: 7, range: "1..100", doc: "A value." }
#    |         ^^ older programs refuse the new values, also in stored rows; keep the old form with before: { 2: { range: 1..50 } }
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
        id: { type: u32, example: 7, range: "1..100", doc: "A value." }
