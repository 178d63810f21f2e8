# C001-order-of-some-bits.yaml:43:9 C001 wire: version 1: client.Order.cold was bit and is bitle
#    |
# 43 |         cold: { type: bitle, doc: "Whether it is cooled." }
#    |         ^^^^ put bit back; frames carry no version, so add a new message with the new form
#
# C001-order-of-some-bits.yaml:44:9 C001 wire: version 1: client.Order.shelf was u7 and is u7le
#    |
# 44 |         shelf: { type: u7le, example: 1, doc: "Where." }
#    |         ^^^^^ put u7 back; frames carry no version, so add a new message with the new form
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame: { tag: u8 }
types:
  Weight: { type: u16, scale: 0.1, example: 1, doc: "How heavy." }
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
  Weight: { type: u16, scale: 0.1, example: 1, doc: "How heavy." }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        weight: Weight
        price: { type: u32, example: 1, doc: "How much." }
        cold: { type: bitle, doc: "Whether it is cooled." }
        shelf: { type: u7le, example: 1, doc: "Where." }
