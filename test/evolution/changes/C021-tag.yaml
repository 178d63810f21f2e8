# C021-tag.yaml:35:19 C021 used before: version 1: client.Track has tag 2, which belongs to Cancel
#    |
# 35 |     Track: { tag: 2, doc: "Follow it.", fields: { where: { type: u8, example: 1, doc: "A place." } } }
#    |                   ^ give it another tag, and put Cancel back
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
    Cancel: { tag: 2, doc: "Take it back." }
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
    Track: { tag: 2, doc: "Follow it.", fields: { where: { type: u8, example: 1, doc: "A place." } } }
