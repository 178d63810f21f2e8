# constraint-without-effect.yaml:22:20 R005 no effect: check applies to the constraints beside it, but there are none
#    |
# 22 |   Id: { type: u32, check: encode, example: 7, doc: "A number." }
#    |                    ^^^^^ remove it, or write it where the constraints are
#
# constraint-without-effect.yaml:23:29 R005 no effect: a unit is for numbers, not for string<u8>
#    |
# 23 |   Name: { type: string<u8>, unit: ms, example: a, doc: "A name." }
#    |                             ^^^^ remove it
#
# constraint-without-effect.yaml:24:22 R005 no effect: as: instant is for an integer with a unit of time
#    |
# 24 |   Time: { type: i53, as: instant, example: 7, doc: "A time." }
#    |                      ^^ add unit: ns, us, ms or s

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8 }
types:
  Id: { type: u32, check: encode, example: 7, doc: "A number." }
  Name: { type: string<u8>, unit: ms, example: a, doc: "A name." }
  Time: { type: i53, as: instant, example: 7, doc: "A time." }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        id: Id
        name: Name
        time: Time
