# C021-name-after-a-version-is-retired.yaml:36:5 C021 used before: client.Cancel has tag 3, but that name previously had tag 2
#    |
# 36 |     Cancel: { tag: 3, since: 3, doc: "Something else." }
#    |     ^^^^^^ choose another name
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
    Cancel: { tag: 3, since: 3, doc: "Something else." }
