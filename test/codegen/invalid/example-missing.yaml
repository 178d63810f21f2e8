# example-missing.yaml:32:3 E004 example: type Id needs an example: there is no example of u32
#    |
# 32 |   Id: { type: u32, doc: "A number." }
#    |   ^^ add example: and a value
#
# example-missing.yaml:33:3 E004 example: type Names needs an example: there is no example of string<u8>
#    |
# 33 |   Names: { type: "list<u8, string<u8>>", doc: "Names." }
#    |   ^^^^^ add example: and a value
#
# example-missing.yaml:34:3 E004 example: type Tags needs an example: there is no example of string<u8>
#    |
# 34 |   Tags: { type: "map<u8, string<u8>, bool>", doc: "Tags." }
#    |   ^^^^ add example: and a value
#
# example-missing.yaml:45:9 E004 example: "count" of Ping needs an example: there is no example of u32
#    |
# 45 |         count: { type: u32, doc: "How many." }
#    |         ^^^^^ add example: and a value, or use a type that has one
#
# example-missing.yaml:46:9 E004 example: the example of Good is not valid for "big": 7 breaks the constraint range: 100..
#    |
# 46 |         big: { type: Good, range: 100.. }
#    |         ^^^ add example: and a value that fits

protocol: bad
doc: A protocol.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame: { tag: u8 }
types:
  Id: { type: u32, doc: "A number." }
  Names: { type: "list<u8, string<u8>>", doc: "Names." }
  Tags: { type: "map<u8, string<u8>, bool>", doc: "Tags." }
  Good: { type: u32, example: 7, doc: "A number." }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        id: Id
        names: Names
        tags: Tags
        count: { type: u32, doc: "How many." }
        big: { type: Good, range: 100.. }
