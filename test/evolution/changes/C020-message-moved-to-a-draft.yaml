# C020-message-moved-to-a-draft.yaml:35:5 C020 deleted: version 1: client.Cancel is no longer in this version
#    |
# 35 |     Cancel: { tag: 2, since: 2, doc: "Take it back." }
#    |     ^^^^^^ leave it in; since and removed may only name draft versions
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
    Cancel: { tag: 2, since: 2, doc: "Take it back." }
