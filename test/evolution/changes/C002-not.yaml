# C002-not.yaml:33:9 C002 narrower: version 1: client.Order.t took any and takes not "milk"
#    |
# 33 |         t: { type: string<u8>, example: tea, not: [milk], doc: "A value." }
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
        t: { type: string<u8>, example: tea, doc: "A value." }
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
        t: { type: string<u8>, example: tea, not: [milk], doc: "A value." }
