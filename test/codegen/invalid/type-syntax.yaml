# type-syntax.yaml:82:18 T001 type: only a field can be optional, not the type Maybe
#    |
# 82 |   Maybe: { type: u8?, example: 1, doc: "A number." }
#    |                  ^^^ write the ? where Maybe is used
#
# type-syntax.yaml:90:36 T001 type: only a field can be optional, not an element
#    |
# 90 |         a: { type: "list<u16, Maybe?>", doc: "A list." }
#    |                                    ^ leave the ? out, or wrap the value in a struct
#
# type-syntax.yaml:91:20 T001 type: string needs the type of its length
#    |
# 91 |         b: { type: string, example: x, doc: "A text." }
#    |                    ^^^^^^ write string<u16>
#
# type-syntax.yaml:92:30 T001 type: list takes a count and an element, with commas between
#    |
# 92 |         c: { type: list<Maybe>, doc: "A list." }
#    |                              ^ write list<u16, T>
#
# type-syntax.yaml:93:20 P009 number: u64 is a bigint, and lengths, tags and conditions are safe integers
#    |
# 93 |         d: { type: bytes<u64>, example: x, doc: "Bytes." }
#    |                    ^^^^^^^^^^ write u53: its numbers have the same bytes
#
# type-syntax.yaml:94:26 T001 type: bytes[n] needs a number of bytes from 1 to 65535
#    |
# 94 |         e: { type: "bytes[0]", example: x, doc: "Bytes." }
#    |                          ^ write bytes[16], or bytes<u16>
#
# type-syntax.yaml:95:36 T001 type: expected ">" to close list<
#    |
# 95 |         f: { type: "list<u16, Maybe", doc: "A list." }
#    |                                    ^ write list<u16, T>
#
# type-syntax.yaml:96:30 T001 type: too many arguments for string
#    |
# 96 |         g: { type: "string<u8, u8>", example: x, doc: "A text." }
#    |                              ^ write string<u16>
#
# type-syntax.yaml:97:26 T001 type: unexpected "["
#    |
# 97 |         h: { type: "Maybe[]", doc: "A list." }
#    |                          ^ a list is written list<u16, T>, with the type of its count
#
# type-syntax.yaml:98:27 T001 type: one ? makes a field optional; a second is not allowed
#    |
# 98 |         i: { type: "Maybe??", doc: "Perhaps." }
#    |                           ^
#
# type-syntax.yaml:99:21 T001 type: expected a type here
#    |
# 99 |         j: { type: "", doc: "Nothing." }
#    |                     ^
#
# type-syntax.yaml:100:41 T001 type: map takes a count, a key and a value, with commas between
#     |
# 100 |         k: { type: "map<u16, string<u16>>", doc: "A map." }
#     |                                         ^ write map<u16, string<u16>, T>
#
# type-syntax.yaml:101:24 T001 type: unexpected "u" after the type
#     |
# 101 |         l: { type: "u8 u8", doc: "Two." }
#     |                        ^
#
# type-syntax.yaml:102:30 T001 type: expected a type, found "<"
#     |
# 102 |         m: { type: "list<u8, <u8>>", doc: "A list." }
#     |                              ^
#
# type-syntax.yaml:103:93 T001 type: types nest at most 8 deep
#     |
# 103 |         n: { type: "list<u8, list<u8, list<u8, list<u8, list<u8, list<u8, list<u8, list<u8, Maybe>>>>>>>>", doc: "Deep." }
#     |                                                                                             ^^^^^ give the inner type a name under types

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8 }
types:
  Maybe: { type: u8?, example: 1, doc: "A number." }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        maybe: Maybe
        a: { type: "list<u16, Maybe?>", doc: "A list." }
        b: { type: string, example: x, doc: "A text." }
        c: { type: list<Maybe>, doc: "A list." }
        d: { type: bytes<u64>, example: x, doc: "Bytes." }
        e: { type: "bytes[0]", example: x, doc: "Bytes." }
        f: { type: "list<u16, Maybe", doc: "A list." }
        g: { type: "string<u8, u8>", example: x, doc: "A text." }
        h: { type: "Maybe[]", doc: "A list." }
        i: { type: "Maybe??", doc: "Perhaps." }
        j: { type: "", doc: "Nothing." }
        k: { type: "map<u16, string<u16>>", doc: "A map." }
        l: { type: "u8 u8", doc: "Two." }
        m: { type: "list<u8, <u8>>", doc: "A list." }
        n: { type: "list<u8, list<u8, list<u8, list<u8, list<u8, list<u8, list<u8, list<u8, Maybe>>>>>>>>", doc: "Deep." }
