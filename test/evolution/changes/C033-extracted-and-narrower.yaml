# C033-extracted-and-narrower.yaml:39:7 C002 narrower: version 1: client.Order.x took any and takes 1..9
#    |
# 39 |       fields:
#    |       ^^^^^^ older programs send values that are now refused; put it back, or allow it with --allow C002 --because TEXT
#
# C033-extracted-and-narrower.yaml:39:7 C033 struct: version 1: client.Order had the fields x, y and has at, with the same bytes
#    |
# 39 |       fields:
#    |       ^^^^^^ put the fields back, or allow it with --allow-source and release a new major version of the package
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
        x: { type: u8, example: 1, doc: "A value." }
        y: { type: u8, example: 2, doc: "A value." }
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  Point: { struct: { x: { type: u8, range: "1..9", example: 1, doc: "X." }, y: { type: u8, example: 2, doc: "Y." } }, doc: "A place." }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        at: Point
