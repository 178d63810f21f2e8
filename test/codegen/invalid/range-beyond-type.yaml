# range-beyond-type.yaml:27:26 R003 range: 256 is beyond what u8 can hold
#    |
# 27 |   Id: { type: u8, range: 1..256, example: 7, doc: "A number." }
#    |                          ^^^^^^ the range of u8 is 0..255
#
# range-beyond-type.yaml:28:28 R003 range: 9223372036854775808 is beyond what i64 can hold
#    |
# 28 |   Big: { type: i64, range: 0..9223372036854775808, example: 7, doc: "A number." }
#    |                            ^^^^^^^^^^^^^^^^^^^^^^ the range of i64 is -9223372036854775808..9223372036854775807
#
# range-beyond-type.yaml:29:30 R003 range: -1 is beyond what u53 can hold
#    |
# 29 |   Count: { type: u53, range: -1.., example: 7, doc: "A number." }
#    |                              ^^^^ the range of u53 is 0..9007199254740991
#
# range-beyond-type.yaml:30:37 R003 range: 300 is beyond what string<u8> can hold
#    |
# 30 |   Name: { type: string<u8>, length: 1..300, example: a, doc: "A name." }
#    |                                     ^^^^^^ the length of string<u8> is 0..255

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8 }
types:
  Id: { type: u8, range: 1..256, example: 7, doc: "A number." }
  Big: { type: i64, range: 0..9223372036854775808, example: 7, doc: "A number." }
  Count: { type: u53, range: -1.., example: 7, doc: "A number." }
  Name: { type: string<u8>, length: 1..300, example: a, doc: "A name." }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        id: Id
        big: Big
        count: Count
        name: Name
