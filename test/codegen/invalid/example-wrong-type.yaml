# example-wrong-type.yaml:82:38 E002 value: Name (string<u8>) is a text, not 12
#    |
# 82 |   Name: { type: string<u8>, example: 12, doc: "A name." }
#    |                                      ^^ put it in quotes
#
# example-wrong-type.yaml:83:32 E002 value: Flag (bool) is true or false, not "yes"
#    |
# 83 |   Flag: { type: bool, example: "yes", doc: "A flag." }
#    |                                ^^^^^
#
# example-wrong-type.yaml:84:29 E002 value: Id (u32) is a whole number, not "7"
#    |
# 84 |   Id: { type: u32, example: "7", doc: "A number." }
#    |                             ^^^ leave the quotes out
#
# example-wrong-type.yaml:85:31 E002 value: Half (i64) is a whole number, not 0.5
#    |
# 85 |   Half: { type: i64, example: 0.5, doc: "A number." }
#    |                               ^^^
#
# example-wrong-type.yaml:86:32 E002 value: Ratio (f64) is a number, not "much"
#    |
# 86 |   Ratio: { type: f64, example: much, doc: "A ratio." }
#    |                                ^^^^
#
# example-wrong-type.yaml:87:31 E002 value: Key (uuid) is a UUID, not 42
#    |
# 87 |   Key: { type: uuid, example: 42, doc: "A key." }
#    |                               ^^ lower-case hexadecimal: 0b9e2c64-5d0f-4c1a-9a37-6a5f1f0d7e21
#
# example-wrong-type.yaml:88:37 E002 value: Blob (bytes<u8>) is a text or { hex: ... }, not a list
#    |
# 88 |   Blob: { type: bytes<u8>, example: [1], doc: "Bytes." }
#    |                                     ^^^ as hello, or { hex: "00 ff" }
#
# example-wrong-type.yaml:89:45 E002 value: "0x" is not a sequence of bytes in hexadecimal
#    |
# 89 |   Hash: { type: "bytes[4]", example: { hex: "0x" }, doc: "A hash." }
#    |                                             ^^^^ two digits a byte: { hex: "00 ff" }
#
# example-wrong-type.yaml:90:41 E002 value: Ids (list<u8, Id>) is a list, not a mapping
#    |
# 90 |   Ids: { type: "list<u8, Id>", example: { a: 1 }, doc: "Numbers." }
#    |                                         ^^^^^^^^ as [a, b]
#
# example-wrong-type.yaml:91:49 E002 value: Tags (map<u8, Name, Name>) is a mapping, not a list
#    |
# 91 |   Tags: { type: "map<u8, Name, Name>", example: [a], doc: "Tags." }
#    |                                                 ^^^ as { name: value }
#
# example-wrong-type.yaml:93:32 E002 value: Shape is a mapping with type and fields, not "Dot"
#    |
# 93 |   Shape: { union: u8, example: Dot, cases: { Dot: { tag: 1, doc: "A dot." } }, doc: "A shape." }
#    |                                ^^^ as { type: Dot }
#
# example-wrong-type.yaml:110:40 E002 value: State is the name of a value, not 1
#     |
# 110 |         state: { type: State, example: 1 }
#     |                                        ^ write a name, such as On
#
# example-wrong-type.yaml:112:39 E002 value: "point" is not optional, so it cannot be null
#     |
# 112 |         point: { type: Name, example: null }
#     |                                       ^^^^ give it a value of Name
#
# example-wrong-type.yaml:113:34 T004 message type: family client has no message that can be nested here: only those without message<L> can
#     |
# 113 |         batch: { type: "list<u8, message<u8>>", example: [x], doc: "Messages." }
#     |                                  ^^^^^^^^^^^ add such a message, or use bytes<u32>
#
# example-wrong-type.yaml:113:59 E002 value: a message in a field has no example of its own
#     |
# 113 |         batch: { type: "list<u8, message<u8>>", example: [x], doc: "Messages." }
#     |                                                           ^ leave it out

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8 }
types:
  Name: { type: string<u8>, example: 12, doc: "A name." }
  Flag: { type: bool, example: "yes", doc: "A flag." }
  Id: { type: u32, example: "7", doc: "A number." }
  Half: { type: i64, example: 0.5, doc: "A number." }
  Ratio: { type: f64, example: much, doc: "A ratio." }
  Key: { type: uuid, example: 42, doc: "A key." }
  Blob: { type: bytes<u8>, example: [1], doc: "Bytes." }
  Hash: { type: "bytes[4]", example: { hex: "0x" }, doc: "A hash." }
  Ids: { type: "list<u8, Id>", example: { a: 1 }, doc: "Numbers." }
  Tags: { type: "map<u8, Name, Name>", example: [a], doc: "Tags." }
  State: { enum: u8, example: On, values: { On: { tag: 1, doc: "On." } }, doc: "A state." }
  Shape: { union: u8, example: Dot, cases: { Dot: { tag: 1, doc: "A dot." } }, doc: "A shape." }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        name: Name
        flag: Flag
        id: Id
        half: Half
        ratio: Ratio
        key: Key
        blob: Blob
        hash: Hash
        ids: Ids
        tags: Tags
        state: { type: State, example: 1 }
        shape: Shape
        point: { type: Name, example: null }
        batch: { type: "list<u8, message<u8>>", example: [x], doc: "Messages." }
