# constant.yaml:23:26 S011 key: unknown key "const"
#    |
# 23 |         two: { type: u8, const: 1, example: 1, doc: "L." }
#    |                          ^^^^^ a constant has value: and the value
#
# constant.yaml:25:28 S011 key: unknown key "id"
#    |
# 25 |         four: { type: u16, id: 3, example: 3, doc: "L." }
#    |                            ^^ known here: type, range, not, length, count, characters, finite, pattern, check, value, when, by, cases, inline, overlong, bytesMax, encoding, trailingZeros, bytesMin, padding, terminator, fill, since, removed, deprecated, default, before, elsewhere, dropped, ignorable, example, scale, offset, unit, doc
protocol: s
doc: S.
versions:
  1: { status: draft, packing: byte, doc: "One." }
frame: { version: u8, tag: u8 }
types: {}
messages:
  a:
    Zoom:
      tag: 1
      doc: Z.
      fields:
        one: { type: u8, value: 1, doc: "L." }
        two: { type: u8, const: 1, example: 1, doc: "L." }
        three: { type: u16, range: 0xd9b4..0xD9B5, example: 0xd9b4, doc: "L." }
        four: { type: u16, id: 3, example: 3, doc: "L." }
