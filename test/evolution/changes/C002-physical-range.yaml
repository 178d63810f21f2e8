# C002-physical-range.yaml:29:3 C002 narrower: version 1: Weight took 0.5..99.9 and takes 0.5..50.5
#    |
# 29 |   Weight: { type: u16, scale: 0.1, range: 0.5..50.5, example: 1, doc: "How heavy." }
#    |   ^^^^^^ older programs send values that are now refused; put it back, or allow it with --allow C002 --because TEXT
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame: { tag: u8 }
types:
  Weight: { type: u16, scale: 0.1, range: 0.5..99.9, example: 1, doc: "How heavy." }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        weight: Weight
        price: { type: u32, example: 1, doc: "How much." }
        cold: { type: bit, doc: "Whether it is cooled." }
        shelf: { type: u7, example: 1, doc: "Where." }
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame: { tag: u8 }
types:
  Weight: { type: u16, scale: 0.1, range: 0.5..50.5, example: 1, doc: "How heavy." }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        weight: Weight
        price: { type: u32, example: 1, doc: "How much." }
        cold: { type: bit, doc: "Whether it is cooled." }
        shelf: { type: u7, example: 1, doc: "Where." }
