# C040-to-optional.yaml:33:9 C040 presence: version 1: client.Order.note was required and is optional
#    |
# 33 |         note: { type: "string<u8>?", example: hi, doc: "A word." }
#    |         ^^^^ remove the question mark, or keep the old form with before: { 2: { type: string<u8> } }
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
        note: { type: "string<u8>", example: hi, doc: "A word." }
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
        note: { type: "string<u8>?", example: hi, doc: "A word." }
