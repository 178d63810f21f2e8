# C011-defaults-with-names.yaml:49:9 note C011 new field: version 2: field client.Draw.colour is new, and "Blue" in older versions
#    |
# 49 |         colour: { type: Colour, since: 2, default: Blue }
#    |         ^^^^^^
#
# C011-defaults-with-names.yaml:50:9 note C011 new field: version 2: field client.Draw.points is new, and [{"x":1,"colour":"Blue"}] in older versions
#    |
# 50 |         points: { type: "list<u8, Point>", since: 2, default: [{ x: 1, colour: Blue }], doc: "Some places." }
#    |         ^^^^^^
#
# C011-defaults-with-names.yaml:51:9 note C011 new field: version 2: field client.Draw.shapes is new, and {"a":{"type":"Dot","at":{"x":3,"colour":"Red"}},"b":{"type":"None"}} in older versions
#    |
# 51 |         shapes: { type: "map<u8, string<u8>, Shape>", …
#    |         ^^^^^^
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  Cell: { type: u8, example: 2, doc: "A number." }
messages:
  client:
    Draw:
      tag: 1
      doc: Draws.
      fields:
        id: Cell
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  Cell: { type: u8, example: 2, doc: "A number." }
  Colour: { doc: "An enum.", enum: u8, values: { Red: { tag: 4, doc: "One." }, Blue: { tag: 5, doc: "The other." } } }
  Point: { doc: "A struct.", struct: { x: Cell, colour: Colour } }
  Shape: { doc: "A union.", union: u8, cases: { None: { tag: 0, doc: "Empty." }, Dot: { tag: 7, doc: "A point.", fields: { at: Point } } } }
messages:
  client:
    Draw:
      tag: 1
      doc: Draws.
      fields:
        id: Cell
        colour: { type: Colour, since: 2, default: Blue }
        points: { type: "list<u8, Point>", since: 2, default: [{ x: 1, colour: Blue }], doc: "Some places." }
        shapes: { type: "map<u8, string<u8>, Shape>", since: 2, default: { a: { type: Dot, at: { x: 3, colour: Red } }, b: { type: None } }, example: { c: { type: None } }, doc: "By name." }
