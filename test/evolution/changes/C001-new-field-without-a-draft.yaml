# C001-new-field-without-a-draft.yaml:32:9 C001 wire: version 1: field client.Order.more is new, but the layout of a frozen version cannot change
#    |
# 32 |         more: { type: u8?, example: 1, doc: "More." }
#    |         ^^^^ add a new version, with status: draft, and write its number as since
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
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
frame: { version: u8, tag: u8 }
types: {}
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        id: { type: u32, example: 7, doc: "A number." }
        more: { type: u8?, example: 1, doc: "More." }
