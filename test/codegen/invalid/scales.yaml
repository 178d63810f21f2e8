# scales.yaml:119:11 P003 part of a frame: Tenths cannot tell messages apart
#     |
# 119 |     kind: tag<Tenths>
#     |           ^^^^^^^^^^^ a tag is an integer or a text of a fixed size, written as such: tag<u8>, tag<string[1]>
#
# scales.yaml:119:11 P013 scale: Tenths has a scale or an offset, so it cannot be a tag
#     |
# 119 |     kind: tag<Tenths>
#     |           ^^^^^^^^^^^ use an integer without them there
#
# scales.yaml:122:26 P013 scale: scale is for an integer type, not for Tenths
#     |
# 122 |   Again: { type: Tenths, scale: 2, example: 1, doc: "A number." }
#     |                          ^^^^^ write it beside an integer type such as i16, in a named type if that is a part of another type
#
# scales.yaml:123:47 P008 missing part: "Tenths" is not a length that could come between the tag and the case
#     |
# 123 |   Option: { doc: "A union.", union: u8, size: Tenths, cases: { One: { tag: 1, doc: "One." } } }
#     |                                               ^^^^^^ write an integer type: u8, u16+4
#
# scales.yaml:123:47 P013 scale: Tenths has a scale or an offset, so it cannot be a length
#     |
# 123 |   Option: { doc: "A union.", union: u8, size: Tenths, cases: { One: { tag: 1, doc: "One." } } }
#     |                                               ^^^^^^ leave them out; a length in units of four bytes is written bytes<words*4>
#
# scales.yaml:130:34 P013 scale: with a scale of 0 all raw numbers have the same value
#     |
# 130 |         zero: { type: u8, scale: 0, example: 0, doc: "A number." }
#     |                                  ^ leave it out
#
# scales.yaml:131:35 P013 scale: 0,1 is neither a decimal number nor a fraction
#     |
# 131 |         comma: { type: u8, scale: "0,1", example: 0, doc: "A number." }
#     |                                   ^^^^^ write 0.1, 1e-7 or 1/256
#
# scales.yaml:132:38 P013 scale: 1/0 divides by 0
#     |
# 132 |         divided: { type: u8, offset: 1/0, example: 0, doc: "A number." }
#     |                                      ^^^ write 0.1, 1e-7 or 1/256
#
# scales.yaml:133:35 P013 scale: 1e-31 is not between 1e-30 and 1e30
#     |
# 133 |         small: { type: u8, scale: 1e-31, example: 0, doc: "A number." }
#     |                                   ^^^^^ write 0.1, 1e-7 or 1/256
#
# scales.yaml:134:29 P013 scale: scale is for an integer type, not for f32
#     |
# 134 |         float: { type: f32, scale: 2, example: 0, doc: "A number." }
#     |                             ^^^^^ write it beside an integer type such as i16, in a named type if that is a part of another type
#
# scales.yaml:135:39 P013 scale: scale is for an integer type, not for list<u8, u8>
#     |
# 135 |         list: { type: "list<u8, u8>", scale: 2, example: [], doc: "Numbers." }
#     |                                       ^^^^^ write it beside an integer type such as i16, in a named type if that is a part of another type
#
# scales.yaml:137:35 P013 scale: a constant has no scale
#     |
# 137 |         constant: { type: Tenths, value: 1 }
#     |                                   ^^^^^ write the raw number of a plain integer
#
# scales.yaml:138:32 P013 scale: not is for numbers without a scale
#     |
# 138 |         other: { type: Tenths, not: [0] }
#     |                                ^^^ use range, or null<n, T> for a raw number that means nothing
#
# scales.yaml:144:26 P002 earlier field: "size" has a scale or an offset, so it cannot be a length
#     |
# 144 |         counted: { type: bytes<size>, example: a, doc: "Bytes." }
#     |                          ^^^^^^^^^^^ leave them out; a length in units of four bytes is written bytes<words*4>
#
# scales.yaml:145:27 P013 scale: Tenths has a scale or an offset, so it cannot be a length
#     |
# 145 |         prefixed: { type: bytes<Tenths>, example: a, doc: "Bytes." }
#     |                           ^^^^^^^^^^^^^ leave them out; a length in units of four bytes is written bytes<words*4>
#
# scales.yaml:147:40 P002 earlier field: "shifted" has a scale or an offset, so it cannot decide on other fields
#     |
# 147 |         present: { type: Tenths, when: shifted=1 }
#     |                                        ^^^^^^^^^ use an integer without them there
#
# scales.yaml:148:29 P013 scale: scale is not for a field with cases
#     |
# 148 |         chosen: { type: u8, scale: 2, by: shifted, cases: { 1: u16 }, example: 2, doc: "A number." }
#     |                             ^^^^^ give the cases named types that have it
#
# scales.yaml:148:61 P002 earlier field: "shifted" has a scale or an offset, so it cannot decide on other fields
#     |
# 148 |         chosen: { type: u8, scale: 2, by: shifted, cases: { 1: u16 }, example: 2, doc: "A number." }
#     |                                                             ^ use an integer without them there
#
# scales.yaml:154:28 P014 precision: a double cannot tell all numbers of i64 apart
#     |
# 154 |         wide: { type: i64, scale: 0.1, example: 0, doc: "A number." }
#     |                            ^^^^^ write i53, which has the same bytes, and add a range that leaves at most 2^49 steps on each side of 0
#
# scales.yaml:155:27 P014 precision: a double cannot tell all numbers of u56 apart
#     |
# 155 |         odd: { type: u56, scale: 0.1, example: 0, doc: "A number." }
#     |                           ^^^^^ use at most 49 bits
#
# scales.yaml:156:28 P014 precision: after scaling, a double cannot tell all numbers of u53 apart
#     |
# 156 |         safe: { type: u53, scale: 0.1, example: 0, doc: "A number." }
#     |                            ^^^^^ add a range that leaves at most 2^49 steps on each side of 0
#
# scales.yaml:157:31 P014 precision: after scaling, a double cannot tell all numbers of u53 apart
#     |
# 157 |         lenient: { type: u53, scale: 0.1, range: ..10, check: encode, example: 0, doc: "A number." }
#     |                               ^^^^^ add a range that leaves at most 2^49 steps on each side of 0
#
# scales.yaml:158:26 P014 precision: beside the offset 1000000, a double cannot tell steps of 1e-9 apart
#     |
# 158 |         far: { type: u8, scale: 1e-9, offset: 1000000, example: 1000000, doc: "A number." }
#     |                          ^^^^^ leave the offset out, and add it in the program
protocol: bad
doc: A protocol.
frame:
  header:
    kind: tag<Tenths>
types:
  Tenths: { type: u8, scale: 0.1, example: 0.3, doc: "A number." }
  Again: { type: Tenths, scale: 2, example: 1, doc: "A number." }
  Option: { doc: "A union.", union: u8, size: Tenths, cases: { One: { tag: 1, doc: "One." } } }
messages:
  client:
    Keys:
      tag: 1
      doc: Scales that are none, or in the wrong place.
      fields:
        zero: { type: u8, scale: 0, example: 0, doc: "A number." }
        comma: { type: u8, scale: "0,1", example: 0, doc: "A number." }
        divided: { type: u8, offset: 1/0, example: 0, doc: "A number." }
        small: { type: u8, scale: 1e-31, example: 0, doc: "A number." }
        float: { type: f32, scale: 2, example: 0, doc: "A number." }
        list: { type: "list<u8, u8>", scale: 2, example: [], doc: "Numbers." }
        again: Again
        constant: { type: Tenths, value: 1 }
        other: { type: Tenths, not: [0] }
    Uses:
      tag: 2
      doc: Places that need the raw number.
      fields:
        size: Tenths
        counted: { type: bytes<size>, example: a, doc: "Bytes." }
        prefixed: { type: bytes<Tenths>, example: a, doc: "Bytes." }
        shifted: { type: u8, offset: 1, example: 1, doc: "A number." }
        present: { type: Tenths, when: shifted=1 }
        chosen: { type: u8, scale: 2, by: shifted, cases: { 1: u16 }, example: 2, doc: "A number." }
        option: Option
    Precision:
      tag: 3
      doc: Numbers that would not come back from a double.
      fields:
        wide: { type: i64, scale: 0.1, example: 0, doc: "A number." }
        odd: { type: u56, scale: 0.1, example: 0, doc: "A number." }
        safe: { type: u53, scale: 0.1, example: 0, doc: "A number." }
        lenient: { type: u53, scale: 0.1, range: ..10, check: encode, example: 0, doc: "A number." }
        far: { type: u8, scale: 1e-9, offset: 1000000, example: 1000000, doc: "A number." }
