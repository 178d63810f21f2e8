# range-empty.yaml:17:27 R002 range: 9..1 is empty: 9 is greater than 1
#    |
# 17 |   Id: { type: u32, range: 9..1, example: 7, doc: "A number." }
#    |                           ^^^^ write 1..9
#
# range-empty.yaml:18:37 R002 range: ".." has no bounds, so it has no effect
#    |
# 18 |   Name: { type: string<u8>, length: .., example: a, doc: "A name." }
#    |                                     ^^ add a bound, or remove length

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8 }
types:
  Id: { type: u32, range: 9..1, example: 7, doc: "A number." }
  Name: { type: string<u8>, length: .., example: a, doc: "A name." }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        id: Id
        name: Name
