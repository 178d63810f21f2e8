# members-without-kind-of-type.yaml:28:12 S011 key: unknown key "fields"
#    |
# 28 |   Point: { fields: { x: i32 } }
#    |            ^^^^^^ write struct in place of fields
#
# members-without-kind-of-type.yaml:29:25 S011 key: unknown key "fields"
#    |
# 29 |   Size: { type: struct, fields: { width: u32 } }
#    |                         ^^^^^^ remove type, and write struct in place of fields
#
# members-without-kind-of-type.yaml:30:13 S011 key: unknown key "values"
#    |
# 30 |   Colour: { values: { Red: { tag: 1 } } }
#    |             ^^^^^^ add enum: u8, or another type for the tags
#
# members-without-kind-of-type.yaml:31:12 S011 key: unknown key "cases"
#    |
# 31 |   Shape: { cases: { Dot: { tag: 1 } } }
#    |            ^^^^^ add union: u8, or another type for the tags
#
# members-without-kind-of-type.yaml:34:21 S011 key: unknown key "struct"
#    |
# 34 |     Draw: { tag: 1, struct: { at: Point } }
#    |                     ^^^^^^ did you mean "fields"?
protocol: bad
frame: { tag: u8 }
types:
  Point: { fields: { x: i32 } }
  Size: { type: struct, fields: { width: u32 } }
  Colour: { values: { Red: { tag: 1 } } }
  Shape: { cases: { Dot: { tag: 1 } } }
messages:
  client:
    Draw: { tag: 1, struct: { at: Point } }
