# C001-map.yaml:38:9 C001 wire: version 1: client.Order.m (key) was string<u8> and is string<u16>
#    |
# 38 |         m: { type: "map<u8, string<u16>, u16>", example: { a: 1 }, doc: "A value." }
#    |         ^ keep the old form with before: { 2: { type: string<u8> } }
#
# C001-map.yaml:38:9 C001 wire: version 1: client.Order.m (value) was u8 and is u16
#    |
# 38 |         m: { type: "map<u8, string<u16>, u16>", example: { a: 1 }, doc: "A value." }
#    |         ^ keep the old form with before: { 2: { type: u8 } }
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
        m: { type: "map<u8, string<u8>, u8>", example: { a: 1 }, doc: "A value." }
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
        m: { type: "map<u8, string<u16>, u16>", example: { a: 1 }, doc: "A value." }
