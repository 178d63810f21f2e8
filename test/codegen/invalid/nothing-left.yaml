# nothing-left.yaml:34:32 R007 constraint: no value is left: Id has range 1..9 already
#    |
# 34 |         id: { type: Id, range: 10.., example: 7 }
#    |                                ^^^^ choose a range that overlaps the type's range
#
# nothing-left.yaml:34:47 E003 value: 7 breaks the constraint range: 10..
#    |
# 34 |         id: { type: Id, range: 10.., example: 7 }
#    |                                               ^ change the value, or the constraint
#
# nothing-left.yaml:35:9 E004 example: the example of Id is not valid for "one": 7 breaks the constraint range: 1..2
#    |
# 35 |         one: { type: Id, range: 1..2, not: [1, 2] }
#    |         ^^^ add example: and a value that fits
#
# nothing-left.yaml:35:44 R007 constraint: no value is left: not lists all of 1..2
#    |
# 35 |         one: { type: Id, range: 1..2, not: [1, 2] }
#    |                                            ^^^^^^ leave at least one

protocol: bad
doc: A protocol.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame: { tag: u8 }
types:
  Id: { type: u32, range: 1..9, example: 7, doc: "A number." }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        id: { type: Id, range: 10.., example: 7 }
        one: { type: Id, range: 1..2, not: [1, 2] }
