# missing-for-release.yaml:31:1 S012 key: the schema lacks "doc"
#    |
# 31 | protocol: bad
#    | ^^^^^^^^^^^^^ say what it is, in a sentence
#
# missing-for-release.yaml:33:3 S012 key: "1" lacks "packing"
#    |
# 33 |   1: { status: frozen }
#    |   ^ one of bit, byte
#
# missing-for-release.yaml:33:3 S012 key: "1" lacks "doc"
#    |
# 33 |   1: { status: frozen }
#    |   ^ say what it is, in a sentence
#
# missing-for-release.yaml:37:3 S012 key: "Colour" lacks "doc"
#    |
# 37 |   Colour: { enum: u8, values: { Red: { tag: 1 }, Blue: { tag: 2, since: 2 } } }
#    |   ^^^^^^ say what it is, in a sentence
#
# missing-for-release.yaml:37:33 S012 key: "Red" lacks "doc"
#    |
# 37 |   Colour: { enum: u8, values: { Red: { tag: 1 }, Blue: { tag: 2, since: 2 } } }
#    |                                 ^^^ say what it is, in a sentence
#
# missing-for-release.yaml:38:49 S012 key: "Dot" lacks "doc"
#    |
# 38 |   Shape: { union: u8, doc: "A shape.", cases: { Dot: { tag: 1 }, Line: { tag: 2, since: 2 } } }
#    |                                                 ^^^ say what it is, in a sentence

protocol: bad
versions:
  1: { status: frozen }
  2: { status: draft }
frame: { version: u8, tag: u8 }
types:
  Colour: { enum: u8, values: { Red: { tag: 1 }, Blue: { tag: 2, since: 2 } } }
  Shape: { union: u8, doc: "A shape.", cases: { Dot: { tag: 1 }, Line: { tag: 2, since: 2 } } }
messages:
  client:
    Ping: { tag: 1, doc: "Are you there?", fields: { colour: Colour, shape: Shape } }
    Pong: { tag: 2, since: 2, fields: { id: u32 } }
