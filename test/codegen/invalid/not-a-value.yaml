# not-a-value.yaml:27:28 R006 not: "300" is not a value of u8
#    |
# 27 |   Id: { type: u8, not: [0, 300, 0, x], example: 7, doc: "A number." }
#    |                            ^^^ remove it
#
# not-a-value.yaml:27:33 R006 not: 0 is listed twice
#    |
# 27 |   Id: { type: u8, not: [0, 300, 0, x], example: 7, doc: "A number." }
#    |                                 ^ remove the duplicate
#
# not-a-value.yaml:27:36 R006 not: "x" is not a value of u8
#    |
# 27 |   Id: { type: u8, not: [0, 300, 0, x], example: 7, doc: "A number." }
#    |                                    ^ remove it
#
# not-a-value.yaml:28:35 R006 not: 0 is a number, and string<u8> is a string
#    |
# 28 |   Name: { type: string<u8>, not: [0], example: a, doc: "A name." }
#    |                                   ^ write "0"

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8 }
types:
  Id: { type: u8, not: [0, 300, 0, x], example: 7, doc: "A number." }
  Name: { type: string<u8>, not: [0], example: a, doc: "A name." }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        id: Id
        name: Name
