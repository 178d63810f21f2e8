# missing-parts.yaml:59:42 P008 missing part: Sized has no size, so decoders cannot tell where an unknown case ends
#    |
# 59 |   Sized: { doc: "Keeps all.", union: u8, unknown: keep, cases: { One: { tag: 1, doc: "1." } } }
#    |                                          ^^^^^^^ add size: and the type of the length, or reject them
#
# missing-parts.yaml:60:51 P008 missing part: "rest" is not a length that could come between the tag and the case
#    |
# 60 |   Measured: { doc: "Keeps all.", union: u8, size: rest, unknown: keep, cases: { One: { tag: 1, doc: "1." } } }
#    |                                                   ^^^^ write an integer type: u8, u16+4
#
# missing-parts.yaml:61:21 P008 missing part: i8 cannot have longer forms
#    |
# 61 |   Long: { type: i8, longer: [u16], example: 1, doc: "A number." }
#    |                     ^^^^^^ longer is for u8 and other unsigned integers
#
# missing-parts.yaml:62:39 P008 missing part: u8 is not longer than u16
#    |
# 62 |   Longer: { type: u16, longer: [none, u8], example: 1, doc: "A number." }
#    |                                       ^^ write a longer one
#
# missing-parts.yaml:73:24 P008 missing part: "long" chooses the type, but there are no cases
#    |
# 73 |         a: { type: u8, by: long, example: 1, doc: "A number." }
#    |                        ^^ add cases: with the types of some values
#
# missing-parts.yaml:74:24 P008 missing part: cases needs a field that chooses between them
#    |
# 74 |         b: { type: u8, cases: { 1: u16 }, example: 1, doc: "A number." }
#    |                        ^^^^^ add by: and the name of an earlier field
#
# missing-parts.yaml:75:25 P008 missing part: "c" has both a presence flag (?) and when
#    |
# 75 |         c: { type: u8?, when: a=1, example: 1, doc: "A number." }
#    |                         ^^^^ leave one of them out
#
# missing-parts.yaml:76:32 P008 missing part: string<u8> has no fixed size, so fill has no effect
#    |
# 76 |         d: { type: string<u8>, fill: 32, example: a, doc: "A text." }
#    |                                ^^^^ use string[n], or remove it
#
# missing-parts.yaml:77:21 T006 null: the length of string<u8> cannot be -1
#    |
# 77 |         e: { type: "null<-1, string<u8>>", example: a, doc: "A text." }
#    |                     ^^^^^^^^^^^^^^^^^^^^ its range is 0..255
#
# missing-parts.yaml:78:21 T006 null: f64 has no length prefix that could stand for null
#    |
# 78 |         f: { type: "null<-1, f64>", example: 1, doc: "A number." }
#    |                     ^^^^^^^^^^^^^ null<n, T> is for integers, and for types with a length such as string<i16>; T? has a flag
#
# missing-parts.yaml:80:21 T006 null: u8 cannot be 300
#    |
# 80 |         h: { type: "null<300, u8>", example: 1, doc: "A number." }
#    |                     ^^^^^^^^^^^^^ its range is 0..255
protocol: bad
doc: A protocol.
frame: { tag: u8 }
types:
  Sized: { doc: "Keeps all.", union: u8, unknown: keep, cases: { One: { tag: 1, doc: "1." } } }
  Measured: { doc: "Keeps all.", union: u8, size: rest, unknown: keep, cases: { One: { tag: 1, doc: "1." } } }
  Long: { type: i8, longer: [u16], example: 1, doc: "A number." }
  Longer: { type: u16, longer: [none, u8], example: 1, doc: "A number." }
messages:
  client:
    Move:
      tag: 1
      doc: Moves something.
      fields:
        sized: Sized
        measured: Measured
        long: Long
        longer: Longer
        a: { type: u8, by: long, example: 1, doc: "A number." }
        b: { type: u8, cases: { 1: u16 }, example: 1, doc: "A number." }
        c: { type: u8?, when: a=1, example: 1, doc: "A number." }
        d: { type: string<u8>, fill: 32, example: a, doc: "A text." }
        e: { type: "null<-1, string<u8>>", example: a, doc: "A text." }
        f: { type: "null<-1, f64>", example: 1, doc: "A number." }
        g: { type: "null<-1, string<i16>>", length: ..9, example: null, doc: "Fine." }
        h: { type: "null<300, u8>", example: 1, doc: "A number." }
