# C052-further-example.yaml:35:7 C052 lock: version 1: example client.Order.Big is deleted, and is a test vector
#    |
# 35 |       examples: { Small: { id: 1 } }
#    |       ^^^^^^^^ put it back, and add the new one under examples; or allow it with --allow C052 --because TEXT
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
      examples: { Big: { id: 1000 } }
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
      examples: { Small: { id: 1 } }
