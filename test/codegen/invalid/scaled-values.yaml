# scaled-values.yaml:55:35 D003 key: "level" has a scale or an offset, so it cannot be part of a key
#    |
# 55 |   rows: { tag: 1, row: Row, key: [level] }
#    |                                   ^^^^^ use an integer without them there
#
# scaled-values.yaml:57:9 D003 key: Tenths has a scale or an offset, so it cannot be the key of a timer
#    |
# 57 |   ends: Tenths
#    |         ^^^^^^ use an integer without them there
#
# scaled-values.yaml:64:40 R003 range: 0..255 is beyond what u8 can hold with its scale and offset
#    |
# 64 |         beyond: { type: Tenths, range: 0..255 }
#    |                                        ^^^^^^ the physical values of this u8 are 0..25.5
#
# scaled-values.yaml:65:41 R007 constraint: no value is left: no step of 0.1 is in all ranges of this number
#    |
# 65 |         between: { type: Tenths, range: 0.31..0.39 }
#    |                                         ^^^^^^^^^^ widen the range
#
# scaled-values.yaml:66:42 R002 range: 2.5..1 is empty: 2.5 is greater than 1
#    |
# 66 |         reversed: { type: Tenths, range: 2.5..1 }
#    |                                          ^^^^^^ write 1..2.5
#
# scaled-values.yaml:67:38 R003 range: 0..2.5 has a bound that is not an integer of u8
#    |
# 67 |         unscaled: { type: u8, range: 0..2.5, example: 1, doc: "A number." }
#    |                                      ^^^^^^ write whole numbers, or give it a scale
#
# scaled-values.yaml:68:39 E003 value: 255 is not within 0..25.5
#    |
# 68 |         raw: { type: Tenths, example: 255 }
#    |                                       ^^^ write the physical value, not the raw number
#
# scaled-values.yaml:69:43 E002 value: Tenths (u8) is a finite number, not NaN
#    |
# 69 |         endless: { type: Tenths, example: .nan }
#    |                                           ^^^^
#
# scaled-values.yaml:70:53 E003 value: 0.25 is between two steps of 0.1, so it cannot be encoded exactly
#    |
# 70 |         rounded: { type: Tenths, since: 2, default: 0.25, example: 0.75 }
#    |                                                     ^^^^ write 0.3
protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  Tenths: { type: u8, scale: 0.1, example: 0.3, doc: "A number." }
  Row: { doc: "A row.", struct: { level: Tenths } }
tables:
  rows: { tag: 1, row: Row, key: [level] }
timers:
  ends: Tenths
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        beyond: { type: Tenths, range: 0..255 }
        between: { type: Tenths, range: 0.31..0.39 }
        reversed: { type: Tenths, range: 2.5..1 }
        unscaled: { type: u8, range: 0..2.5, example: 1, doc: "A number." }
        raw: { type: Tenths, example: 255 }
        endless: { type: Tenths, example: .nan }
        rounded: { type: Tenths, since: 2, default: 0.25, example: 0.75 }
