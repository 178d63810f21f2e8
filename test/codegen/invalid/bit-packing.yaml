# bit-packing.yaml:22:28 K020 bits: "b" is optional, which version 1 writes as a bit; a struct cannot hold one
#    |
# 22 |   Pair: { struct: { a: Id, b: Id? }, doc: "A pair." }
#    |                            ^ write flags directly in a message, or use a u8 or an enum
#
# bit-packing.yaml:33:9 K020 bits: "flags" holds bools, which version 1 writes as bits
#    |
# 33 |         flags: { type: "list<u8, Flag>", doc: "Flags." }
#    |         ^^^^^ use u8 elements
#
# bit-packing.yaml:39:9 K020 bits: "urgent" is an optional bool, which version 1 would write as one bit or as two
#    |
# 39 |         urgent: Flag?
#    |         ^^^^^^ use an enum, so that the later fields have fixed bit offsets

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
