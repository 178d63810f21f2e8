# C012-without-default.yaml:34:9 V005 default: "count" is new in version 2 and needs a default, or an optional type
#    |
# 34 |         count: { type: u8, since: 2, example: 2, doc: "How many." }
#    |         ^^^^^ choose what decoders return for a version without it: default: ..., or type: u8?. Add ignorable: true if encoders may leave its value out there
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
        count: { type: u8, since: 2, example: 2, doc: "How many." }
