# C001-number-on-the-wire.yaml:18:45 C001 wire: version 1: the number on the wire was 4 and is 5
#    |
# 18 |   1: { status: frozen, packing: byte, wire: 5, doc: "First." }
#    |                                             ^ write wire: 4
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, wire: 4, doc: "First." }
frame: { version: u8, tag: u8 }
types: {}
messages:
  client:
    Order: { tag: 1, doc: "Order things." }
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, wire: 5, doc: "First." }
frame: { version: u8, tag: u8 }
types: {}
messages:
  client:
    Order: { tag: 1, doc: "Order things." }
