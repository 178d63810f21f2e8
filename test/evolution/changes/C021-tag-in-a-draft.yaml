# C021-tag-in-a-draft.yaml:34:3 C020 deleted: version 1: client.Cancel is deleted
#    |
# 34 |   client:
#    |   ^^^^^^ put it back, and write removed: 2
#
# C021-tag-in-a-draft.yaml:40:19 C021 used before: client.Track has tag 2; this tag or its name belonged to Cancel
#    |
# 40 |     Track: { tag: 2, since: 2, doc: "Follow it." }
#    |                   ^ 3 is free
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
    Track: { tag: 2, since: 2, doc: "Follow it." }
