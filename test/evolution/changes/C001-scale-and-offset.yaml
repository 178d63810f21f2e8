# C001-scale-and-offset.yaml:34:3 C001 wire: version 1: Weight was u16 as raw * 0.1 and is u16 as raw * 0.01
#    |
# 34 |   Weight: { type: u16, scale: 0.01, example: 1, doc: "How heavy." }
#    |   ^^^^^^ put u16 as raw * 0.1 back; frames carry no version, so add a new message with the new form
#
# C001-scale-and-offset.yaml:42:9 C001 wire: version 1: client.Order.price was u32 and is u32 as raw - 1
#    |
# 42 |         price: { type: u32, offset: -1, example: 1, doc: "How much." }
#    |         ^^^^^ put u32 back; frames carry no version, so add a new message with the new form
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
  Weight: { type: u16, scale: 0.01, example: 1, doc: "How heavy." }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        weight: Weight
        price: { type: u32, offset: -1, example: 1, doc: "How much." }
        cold: { type: bit, doc: "Whether it is cooled." }
        shelf: { type: u7, example: 1, doc: "Where." }
