# C001-prefix.yaml:33:9 C001 wire: version 1: client.Order.text was string<u8> and is string<u16>
#    |
# 33 |         text: { type: string<u16>, example: tea, doc: "A value." }
#    |         ^^^^ keep the old form with before: { 2: { type: string<u8> } }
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
        text: { type: string<u8>, example: tea, doc: "A value." }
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
        text: { type: string<u16>, example: tea, doc: "A value." }
