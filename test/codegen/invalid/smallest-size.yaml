# smallest-size.yaml:38:17 A004 size: even the smallest list<u32, u8> has more than 262,144 values
#    |
# 38 |   Rows: { type: "list<u32, u8>", count: 2000000.. }
#    |                 ^^^^^^^^^^^^^^^ lower the least count, length or number of characters that it must have
#
# smallest-size.yaml:57:3 A004 size: even the smallest S17 has more than 262,144 values
#    |
# 57 |   S17: { struct: { a: S16, b: S16 } }
#    |   ^^^ let a count or a length decide the size, as in list<u32, T> or bytes<u32>
#
# smallest-size.yaml:73:40 A004 size: even the smallest list[60000, list[60000, u8]] has more than 262,144 values
#    |
# 73 |     Image: { tag: 1, fields: { pixels: "list[60000, list[60000, u8]]" } }
#    |                                        ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ let a count or a length decide the size, as in list<u32, T> or bytes<u32>
#
# smallest-size.yaml:75:41 A004 size: even the smallest list<u8, list[60000, bytes[60000]]> has more than 64 MiB
#    |
# 75 |     Blocks: { tag: 3, fields: { blocks: "list<u8, list[60000, bytes[60000]]>?", rows: Rows } }
#    |                                         ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ let a count or a length decide the size, as in list<u32, T> or bytes<u32>
#
# smallest-size.yaml:78:39 A004 size: even the smallest list[1000, list[1000, u8]] has more than 262,144 values
#    |
# 78 |     Slow: { tag: 6, fields: { pixels: "list[1000, list[1000, u8]]" } }
#    |                                       ^^^^^^^^^^^^^^^^^^^^^^^^^^^^ let a count or a length decide the size, as in list<u32, T> or bytes<u32>
#
# smallest-size.yaml:79:45 A004 size: even the smallest string<u32> has more than 64 MiB
#    |
# 79 |     Text: { tag: 7, fields: { text: { type: string<u32>, characters: 2000000000.. } } }
#    |                                             ^^^^^^^^^^^ lower the least count, length or number of characters that it must have
#
# smallest-size.yaml:80:80 A004 size: even the smallest list<n, u64> has more than 262,144 values
#    |
# 80 |     Counted: { tag: 8, fields: { n: { type: u32, range: 1000000000.. }, items: "list<n, u64>" } }
#    |                                                                                ^^^^^^^^^^^^^^ lower the least count, length or number of characters that it must have
protocol: bad
frame: { tag: u8 }
types:
  Rows: { type: "list<u32, u8>", count: 2000000.. }
  Loop: { type: "list[2, Loop]" }
  S0: { struct: { a: u8 } }
  S1: { struct: { a: S0, b: S0 } }
  S2: { struct: { a: S1, b: S1 } }
  S3: { struct: { a: S2, b: S2 } }
  S4: { struct: { a: S3, b: S3 } }
  S5: { struct: { a: S4, b: S4 } }
  S6: { struct: { a: S5, b: S5 } }
  S7: { struct: { a: S6, b: S6 } }
  S8: { struct: { a: S7, b: S7 } }
  S9: { struct: { a: S8, b: S8 } }
  S10: { struct: { a: S9, b: S9 } }
  S11: { struct: { a: S10, b: S10 } }
  S12: { struct: { a: S11, b: S11 } }
  S13: { struct: { a: S12, b: S12 } }
  S14: { struct: { a: S13, b: S13 } }
  S15: { struct: { a: S14, b: S14 } }
  S16: { struct: { a: S15, b: S15 } }
  S17: { struct: { a: S16, b: S16 } }
  S18: { struct: { a: S17, b: S17 } }
  S19: { struct: { a: S18, b: S18 } }
  S20: { struct: { a: S19, b: S19 } }
  S21: { struct: { a: S20, b: S20 } }
  S22: { struct: { a: S21, b: S21 } }
  S23: { struct: { a: S22, b: S22 } }
  S24: { struct: { a: S23, b: S23 } }
  S25: { struct: { a: S24, b: S24 } }
  S26: { struct: { a: S25, b: S25 } }
  S27: { struct: { a: S26, b: S26 } }
  S28: { struct: { a: S27, b: S27 } }
  S29: { struct: { a: S28, b: S28 } }
  S30: { struct: { a: S29, b: S29 } }
messages:
  client:
    Image: { tag: 1, fields: { pixels: "list[60000, list[60000, u8]]" } }
    Tree: { tag: 2, fields: { root: S30 } }
    Blocks: { tag: 3, fields: { blocks: "list<u8, list[60000, bytes[60000]]>?", rows: Rows } }
    Fine: { tag: 4, fields: { pixels: "list[240, list[320, u8]]" } }
    Colours: { tag: 5, fields: { pixels: "list[240, list[320, list[3, u8]]]" } }
    Slow: { tag: 6, fields: { pixels: "list[1000, list[1000, u8]]" } }
    Text: { tag: 7, fields: { text: { type: string<u32>, characters: 2000000000.. } } }
    Counted: { tag: 8, fields: { n: { type: u32, range: 1000000000.. }, items: "list<n, u64>" } }
