# C021-after-a-version-is-retired.yaml:36:19 C021 used before: client.Track has tag 2; this tag or its name belonged to Cancel
#    |
# 36 |     Track: { tag: 2, since: 3, doc: "Follow it." }
#    |                   ^ 3 is free
protocol: shop
doc: A shop.
versions:
  1: { status: retired, packing: byte, doc: "First." }
  2: { status: frozen, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types: {}
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        id: { type: u32, example: 7, doc: "A number." }
    Cancel: { tag: 2, removed: 2, doc: "Take it back." }
---
protocol: shop
doc: A shop.
versions:
  1: { status: retired, packing: byte, doc: "First." }
  2: { status: frozen, packing: byte, doc: "Second." }
  3: { status: draft, packing: byte, doc: "Third." }
frame: { version: u8, tag: u8 }
types: {}
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        id: { type: u32, example: 7, doc: "A number." }
    Track: { tag: 2, since: 3, doc: "Follow it." }
