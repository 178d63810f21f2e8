# name-clash.yaml:30:3 N001 name clash: ShapeDot would be a type, and is the case Dot of Shape already (line 29)
#    |
# 30 |   ShapeDot: { type: u32, example: 7, doc: "A number." }
#    |   ^^^^^^^^ rename one of them
#
# name-clash.yaml:33:3 N001 name clash: ClientMessage would be the union of the family client, and is a type already (line 28)
#    |
# 33 |   client:
#    |   ^^^^^^ rename one of them
#
# name-clash.yaml:33:3 N001 name clash: DecodedClientMessage would be the result of the decoders of the family client, and is a type already (line 31)
#    |
# 33 |   client:
#    |   ^^^^^^ rename one of them
#
# name-clash.yaml:34:5 N001 name clash: Ping would be a message of client, and is a type already (line 27)
#    |
# 34 |     Ping:
#    |     ^^^^ rename one of them

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8 }
types:
  Ping: { type: u32, example: 7, doc: "A number." }
  ClientMessage: { type: u32, example: 7, doc: "A number." }
  Shape: { union: u8, cases: { Dot: { tag: 1, doc: "A dot." } }, doc: "A shape." }
  ShapeDot: { type: u32, example: 7, doc: "A number." }
  DecodedClientMessage: { type: u32, example: 7, doc: "A number." }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        ping: Ping
        message: ClientMessage
        shape: Shape
        dot: ShapeDot
        decoded: DecodedClientMessage
