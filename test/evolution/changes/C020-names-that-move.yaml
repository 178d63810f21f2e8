# C020-names-that-move.yaml:38:7 C020 deleted: version 1: client.Order.b is deleted
#    |
# 38 |       fields:
#    |       ^^^^^^ put it back, and write removed: 2
#
# C020-names-that-move.yaml:39:9 C001 wire: version 1: field client.Order.c is new, but the layout of a frozen version cannot change
#    |
# 39 |         c: { type: u8, example: 1, doc: "A value." }
#    |         ^ write since: 2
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
        a: { type: u8, example: 1, doc: "A value." }
        b: { type: u8, example: 1, doc: "A value." }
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
        c: { type: u8, example: 1, doc: "A value." }
        a: { type: u8, example: 1, doc: "A value." }
