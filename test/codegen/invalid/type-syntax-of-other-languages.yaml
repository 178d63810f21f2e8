# type-syntax-of-other-languages.yaml:52:27 T001 type: unexpected "<" after the type
#    |
# 52 |         f0: { type: "strin<u8>", example: 1, doc: "L." }
#    |                           ^ did you mean "string"?
#
# type-syntax-of-other-languages.yaml:53:28 T001 type: unexpected "<" after the type
#    |
# 53 |         f1: { type: "vector<u8>", example: 1, doc: "L." }
#    |                            ^ only string, bytes, list, map, message, sized, null, function, tag, version, length, check, align take < >
#
# type-syntax-of-other-languages.yaml:54:36 T001 type: unexpected "<" after the type
#    |
# 54 |         f2: { type: "list<u8, strin<u8>>", example: 1, doc: "L." }
#    |                                    ^ did you mean "string"?
#
# type-syntax-of-other-languages.yaml:55:43 E002 value: string[6] is a text, not 1
#    |
# 55 |         f3: { type: "string[6]", example: 1, doc: "L." }
#    |                                           ^ put it in quotes
#
# type-syntax-of-other-languages.yaml:56:22 P001 earlier field: "cstring" is neither an integer type nor a field before this one
#    |
# 56 |         f4: { type: "string<cstring>", example: 1, doc: "L." }
#    |                      ^^^^^^^^^^^^^^^ write string<zero>
#
# type-syntax-of-other-languages.yaml:56:49 E002 value: string<cstring> is a text, not 1
#    |
# 56 |         f4: { type: "string<cstring>", example: 1, doc: "L." }
#    |                                                 ^ put it in quotes
#
# type-syntax-of-other-languages.yaml:57:22 P001 earlier field: "varint" is neither an integer type nor a field before this one
#    |
# 57 |         f5: { type: "bytes<varint>", example: 1, doc: "L." }
#    |                      ^^^^^^^^^^^^^ write v32 or v64, which have seven bits in a byte; z32 and z64 are those with zigzag
#
# type-syntax-of-other-languages.yaml:57:47 E002 value: bytes<varint> is a text or { hex: ... }, not 1
#    |
# 57 |         f5: { type: "bytes<varint>", example: 1, doc: "L." }
#    |                                               ^ as hello, or { hex: "00 ff" }
protocol: s
doc: S.
versions:
  1: { status: draft, packing: byte, doc: "One." }
frame: { version: u8, tag: u8 }
types: {}
messages:
  a:
    Zoom:
      tag: 1
      doc: Z.
      fields:
        f0: { type: "strin<u8>", example: 1, doc: "L." }
        f1: { type: "vector<u8>", example: 1, doc: "L." }
        f2: { type: "list<u8, strin<u8>>", example: 1, doc: "L." }
        f3: { type: "string[6]", example: 1, doc: "L." }
        f4: { type: "string<cstring>", example: 1, doc: "L." }
        f5: { type: "bytes<varint>", example: 1, doc: "L." }
