# forms.yaml:56:24 P002 earlier field: "extra" has no type for the tag 1 of Ping
#    |
# 56 |     extra: { by: kind, cases: { 2: u8 }, example: 1, doc: "No case for 1." }
#    |                        ^^^^^ add a case, or type: for all other tags
#
# forms.yaml:56:33 P002 earlier field: no message has the tag 2
#    |
# 56 |     extra: { by: kind, cases: { 2: u8 }, example: 1, doc: "No case for 1." }
#    |                                 ^ remove the case, or add the message
#
# forms.yaml:59:22 P008 missing part: overlong is for a varint, not for u16
#    |
# 59 |   Size: { type: u16, overlong: reject, example: 1, doc: "No varint." }
#    |                      ^^^^^^^^ write it beside type: v32; a length before a value can use such a named type, as in bytes<Size>
#
# forms.yaml:60:45 E003 value: 128 does not fit v32
#    |
# 60 |   Brief: { type: v32, bytesMax: 1, example: 128, doc: "The example is too long." }
#    |                                             ^^^ v32 is 0..127
#
# forms.yaml:71:38 P008 missing part: v32 has at most 5 bytes anyway
#    |
# 71 |         long: { type: v32, bytesMax: 5, example: 1, doc: "No limit." }
#    |                                      ^ remove it
#
# forms.yaml:72:35 P008 missing part: bytesMax is for v32, v64, z32 and z64, not for bytes<v32>
#    |
# 72 |         data: { type: bytes<v32>, bytesMax: 2, example: a, doc: "No number." }
#    |                                   ^^^^^^^^ write it beside type: v32; a length before a value can use such a named type, as in bytes<Size>
#
# forms.yaml:73:46 P008 missing part: terminator is for a field of the type string[n] that is filled with zeros
#    |
# 73 |         name: { type: "string[4]", fill: 32, terminator: none, example: a, doc: "No zeros." }
#    |                                              ^^^^^^^^^^ remove it
#
# forms.yaml:75:9 P010 computed number: "width" is the length of elements whose sizes can differ
#    |
# 75 |         names: { type: "map<u8, string<width>, u8>", example: { a: 1 }, doc: "Keys that can differ." }
#    |         ^^^^^ write sized<width, T> with a T of fixed size
#
# forms.yaml:76:29 P008 missing part: terminator cannot go with a named type such as Code
#    |
# 76 |         code: { type: Code, terminator: none }
#    |                             ^^^^^^^^^^ write type: "string[2]" here, with the other keys of Code
#
# forms.yaml:77:31 P008 missing part: fill cannot go with a named type such as Code
#    |
# 77 |         padded: { type: Code, fill: 32 }
#    |                               ^^^^ write type: "string[2]" here, with the other keys of Code
protocol: forms
doc: Keys for forms on types that do not have them.

frame:
  head:
    kind: { type: tag<u8>, doc: "The message." }
    extra: { by: kind, cases: { 2: u8 }, example: 1, doc: "No case for 1." }

types:
  Size: { type: u16, overlong: reject, example: 1, doc: "No varint." }
  Brief: { type: v32, bytesMax: 1, example: 128, doc: "The example is too long." }
  Code: { type: "string[2]", example: ab, doc: "A named text." }

messages:
  client:
    Ping:
      tag: 1
      doc: A message.
      fields:
        size: Size
        brief: Brief
        long: { type: v32, bytesMax: 5, example: 1, doc: "No limit." }
        data: { type: bytes<v32>, bytesMax: 2, example: a, doc: "No number." }
        name: { type: "string[4]", fill: 32, terminator: none, example: a, doc: "No zeros." }
        width: { type: u8, doc: "A length." }
        names: { type: "map<u8, string<width>, u8>", example: { a: 1 }, doc: "Keys that can differ." }
        code: { type: Code, terminator: none }
        padded: { type: Code, fill: 32 }
