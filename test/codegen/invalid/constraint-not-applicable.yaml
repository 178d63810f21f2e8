# constraint-not-applicable.yaml:33:20 R001 constraint: length is for strings and bytes, not for u32
#    |
# 33 |   Id: { type: u32, length: 1.., example: 7, doc: "A number." }
#    |                    ^^^^^^ this type can have range, not
#
# constraint-not-applicable.yaml:34:29 R001 constraint: range is for integers, not for string<u8>
#    |
# 34 |   Name: { type: string<u8>, range: 1.., count: 1.., example: a, doc: "A name." }
#    |                             ^^^^^ this type can have not, length, characters, pattern
#
# constraint-not-applicable.yaml:34:41 R001 constraint: count is for lists and maps, not for string<u8>
#    |
# 34 |   Name: { type: string<u8>, range: 1.., count: 1.., example: a, doc: "A name." }
#    |                                         ^^^^^ this type can have not, length, characters, pattern
#
# constraint-not-applicable.yaml:35:36 R001 constraint: pattern is for strings, not for list<u8, Name>
#    |
# 35 |   Names: { type: "list<u8, Name>", pattern: a+, doc: "Names." }
#    |                                    ^^^^^^^ this type can have count
#
# constraint-not-applicable.yaml:42:31 R001 constraint: range is for integers, not for State
#    |
# 42 |         state: { type: State, range: 0..1 }
#    |                               ^^^^^ remove it

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8 }
types:
  State: { enum: u8, values: { On: { tag: 1, doc: "On." } }, doc: "A state." }
  Id: { type: u32, length: 1.., example: 7, doc: "A number." }
  Name: { type: string<u8>, range: 1.., count: 1.., example: a, doc: "A name." }
  Names: { type: "list<u8, Name>", pattern: a+, doc: "Names." }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        state: { type: State, range: 0..1 }
        id: Id
        names: Names
