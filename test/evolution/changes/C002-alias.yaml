# C002-alias.yaml:29:3 C002 narrower: version 1: Id took any and takes 1..
#    |
# 29 |   Id: { type: u32, range: "1..", example: 7, doc: "A number." }
#    |   ^^ older programs send values that are now refused; put it back, or allow it with --allow C002 --because TEXT
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  Id: { type: u32, example: 7, doc: "A number." }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        a: Id
        b: Id
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  Id: { type: u32, range: "1..", example: 7, doc: "A number." }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        a: Id
        b: Id
