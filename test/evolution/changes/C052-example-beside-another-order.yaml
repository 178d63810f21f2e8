# C052-example-beside-another-order.yaml:52:5 C052 lock: version 1: example client.Order changed, and is a test vector
#    |
# 52 |     Order:
#    |     ^^^^^ put it back, and add the new one under examples; or allow it with --allow C052 --because TEXT
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame: { version: u8, tag: u8 }
types:
  Colour:
    doc: Of an item.
    enum: u8
    values:
      Red: { tag: 1, doc: "Like a rose." }
      Blue: { tag: 2, doc: "Like the sky." }
  Shape:
    doc: Of an item.
    union: u8
    cases:
      Circle: { tag: 1, doc: "Round.", fields: { colour: Colour } }
      Nothing: { tag: 0, doc: "No shape." }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        colour: Colour
        shape: Shape
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame: { version: u8, tag: u8 }
types:
  Colour:
    doc: Of an item.
    enum: u8
    values:
      Blue: { tag: 2, doc: "Like the sky." }
      Red: { tag: 1, doc: "Like a rose." }
  Shape:
    doc: Of an item.
    union: u8
    cases:
      Circle: { tag: 1, doc: "Round.", fields: { colour: Colour } }
      Nothing: { tag: 0, doc: "No shape." }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        colour: { type: Colour, example: Blue }
        shape: Shape
