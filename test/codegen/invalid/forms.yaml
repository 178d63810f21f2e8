# forms.yaml:46:24 P002 earlier field: "extra" has no type for the tag 1 of Ping
#    |
# 46 |     extra: { by: kind, cases: { 2: u8 }, example: 1, doc: "No case for 1." }
#    |                        ^^^^^ add a case, or type: for all other tags
#
# forms.yaml:46:33 P002 earlier field: no message has the tag 2
#    |
# 46 |     extra: { by: kind, cases: { 2: u8 }, example: 1, doc: "No case for 1." }
#    |                                 ^ remove the case, or add the message
#
# forms.yaml:49:22 P008 missing part: overlong is for a varint, not for u16
#    |
# 49 |   Size: { type: u16, overlong: reject, example: 1, doc: "No varint." }
#    |                      ^^^^^^^^ write it beside type: v32; a length before a value can use such a named type, as in bytes<Size>
#
# forms.yaml:50:45 E003 value: 128 does not fit v32
#    |
# 50 |   Brief: { type: v32, bytesMax: 1, example: 128, doc: "The example is too long." }
#    |                                             ^^^ v32 is 0..127
#
# forms.yaml:60:38 P008 missing part: v32 has at most 5 bytes anyway
#    |
# 60 |         long: { type: v32, bytesMax: 5, example: 1, doc: "No limit." }
#    |                                      ^ remove it
#
# forms.yaml:61:35 P008 missing part: bytesMax is for v32, v64, z32 and z64, not for bytes<v32>
#    |
# 61 |         data: { type: bytes<v32>, bytesMax: 2, example: a, doc: "No number." }
#    |                                   ^^^^^^^^ write it beside type: v32; a length before a value can use such a named type, as in bytes<Size>
#
# forms.yaml:62:46 P008 missing part: terminator is for a field of the type string[n] that is filled with zeros
#    |
# 62 |         name: { type: "string[4]", fill: 32, terminator: none, example: a, doc: "No zeros." }
#    |                                              ^^^^^^^^^^ remove it
#
# forms.yaml:64:9 P010 computed number: "width" is the length of elements that can differ
#    |
# 64 |         names: { type: "map<u8, string<width>, u8>", example: { a: 1 }, doc: "Keys that can differ." }
#    |         ^^^^^ write sized<width, T> with a T of one size
protocol: forms
doc: Keys for forms on types that do not have them.

frame:
  head:
    kind: { type: tag<u8>, doc: "The message." }
    extra: { by: kind, cases: { 2: u8 }, example: 1, doc: "No case for 1." }

types:
  Size: { type: u16, overlong: reject, example: 1, doc: "No varint." }
  Brief: { type: v32, bytesMax: 1, example: 128, doc: "The example is too long." }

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
