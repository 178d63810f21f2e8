# bit-packing.yaml:38:32 K020 bits: "next" (Chain?) starts inside a byte in version 1, after its own presence bit
#    |
# 38 |   Chain: { depth: 3, struct: { next: Chain? }, doc: "Contains itself." }
#    |                                ^^^^ give it a flag of its own and fill that byte: has: bool, fill: align<1>, and when: has on "next"
#
# bit-packing.yaml:39:66 K020 bits: On ends inside a byte: 1 of 8 bits are used from "flag" on
#    |
# 39 |   Sized: { union: u8, size: u8, cases: { On: { tag: 1, fields: { flag: Flag }, doc: "On." } }, doc: "Has a size." }
#    |                                                                  ^^^^ 7 more bits fill the byte: reserved: { type: u7, value: 0, doc: ... }
#
# bit-packing.yaml:47:9 K020 bits: Ping ends at a bit offset that differs between frames, because of "flags"
#    |
# 47 |         flags: { type: "list<u8, Flag>", doc: "Flags." }
#    |         ^^^^^ fill the byte after it: fill: align<1>
#
# bit-packing.yaml:54:75 K020 bits: "counted" (Counted) starts inside a byte in version 1, after "flag", and it holds v32, which must start at a whole byte
#    |
# 54 |     Tally: { tag: 2, doc: "A varint after a flag.", fields: { flag: Flag, counted: Counted } }
#    |                                                                           ^^^^^^^ fill the byte before it: fill: align<1>
#
# bit-packing.yaml:56:63 K020 bits: "pair" holds Pair, which can end inside a byte
#    |
# 56 |     Wrap: { tag: 4, doc: "A length around a flag.", fields: { pair: { type: "sized<u8, Pair>", doc: "A pair." } } }
#    |                                                               ^^^^ put it into a struct that ends with fill: align<1>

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
  Count: { type: v32, example: 1, doc: "A varint." }
  Counted: { struct: { flag: Flag, fill: align<1>, count: Count }, doc: "Has a varint." }
  Chain: { depth: 3, struct: { next: Chain? }, doc: "Contains itself." }
  Sized: { union: u8, size: u8, cases: { On: { tag: 1, fields: { flag: Flag }, doc: "On." } }, doc: "Has a size." }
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
    Tally: { tag: 2, doc: "A varint after a flag.", fields: { flag: Flag, counted: Counted } }
    Link: { tag: 3, doc: "Types that need whole bytes.", fields: { chain: Chain, sized: Sized } }
    Wrap: { tag: 4, doc: "A length around a flag.", fields: { pair: { type: "sized<u8, Pair>", doc: "A pair." } } }
