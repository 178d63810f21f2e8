# bit-packing.yaml:37:28 K020 bits: "b" is optional, which version 1 writes as a bit; a struct cannot hold one
#    |
# 37 |   Pair: { struct: { a: Id, b: Id? }, doc: "A pair." }
#    |                            ^ write flags directly in a message, or use a u8 or an enum
#
# bit-packing.yaml:48:9 K020 bits: "flags" holds bools, which version 1 writes as bits
#    |
# 48 |         flags: { type: "list<u8, Flag>", doc: "Flags." }
#    |         ^^^^^ use u8 elements
#
# bit-packing.yaml:51:9 K020 bits: "both" (Both) starts inside a byte in version 1, after "flag"
#    |
# 51 |         both: Both
#    |         ^^^^ move it before "flag"
#
# bit-packing.yaml:52:9 K020 bits: "ids" (list<u8, Id>) starts inside a byte in version 1, after "flag"
#    |
# 52 |         ids: { type: "list<u8, Id>", doc: "Numbers." }
#    |         ^^^ move it before "flag"
#
# bit-packing.yaml:53:9 K020 bits: "maybe" (Both) starts inside a byte in version 1, after "flag"
#    |
# 53 |         maybe: Both?
#    |         ^^^^^ move it before "flag"
#
# bit-packing.yaml:54:9 K020 bits: "urgent" is an optional bool, which version 1 would write as one bit or as two
#    |
# 54 |         urgent: Flag?
#    |         ^^^^^^ use an enum, so that what follows has one place

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: bit, doc: "First." }
frame: { tag: u8 }
types:
  Pair: { struct: { a: Id, b: Id? }, doc: "A pair." }
  Both: { struct: { a: Id, b: Id }, doc: "Both." }
  Flag: { type: bool, doc: "A flag." }
  Id: { type: u32, example: 7, doc: "A number." }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        pair: Pair
        flags: { type: "list<u8, Flag>", doc: "Flags." }
        flag: Flag
        id: Id?
        both: Both
        ids: { type: "list<u8, Id>", doc: "Numbers." }
        maybe: Both?
        urgent: Flag?
