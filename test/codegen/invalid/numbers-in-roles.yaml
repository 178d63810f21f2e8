# numbers-in-roles.yaml:34:23 P009 number: u64 is a bigint, and lengths, tags and conditions are safe integers
#    |
# 34 |         long: { type: bytes<u64>, example: a, doc: "A bigint as a length." }
#    |                       ^^^^^^^^^^ write u53: its numbers have the same bytes
#
# numbers-in-roles.yaml:35:24 P009 number: v32 has no fixed size, so it cannot have a factor
#    |
# 35 |         words: { type: bytes<v32*4>, example: abcd, doc: "A varying length of words." }
#    |                        ^^^^^^^^^^^^ give it a fixed size, such as u16
#
# numbers-in-roles.yaml:37:26 T006 null: 7 lies between the lengths of bytes<u8>
#    |
# 37 |         middle: { type: "null<7, bytes<u8>>", example: a, doc: "Null among the lengths." }
#    |                          ^^^^^^^^^^^^^^^^^^ null is a number below all lengths, the smallest or the greatest; others need function<name>
#
# numbers-in-roles.yaml:38:30 T001 type: the byte that ends this string is at most 127
#    |
# 38 |         line: { type: string<until 0xff>, example: a, doc: "An end that is no character." }
#    |                              ^^^^^^^^^^
#
# numbers-in-roles.yaml:39:15 P009 number: u16 cannot hold the checksum crc32
#    |
# 39 |         sum: "check<u16, crc32>"
#    |               ^^^^^^^^^^^^^^^^^ write u32
protocol: roles
doc: Numbers whose types cannot do what they are used for.
frame: { tag: u8 }
messages:
  any:
    Wrong:
      tag: 1
      doc: Has one mistake in each field.
      fields:
        long: { type: bytes<u64>, example: a, doc: "A bigint as a length." }
        words: { type: bytes<v32*4>, example: abcd, doc: "A varying length of words." }
        nibbles: { type: "list<u8, u4>", example: [1], doc: "Elements that share bytes." }
        middle: { type: "null<7, bytes<u8>>", example: a, doc: "Null among the lengths." }
        line: { type: string<until 0xff>, example: a, doc: "An end that is no character." }
        sum: "check<u16, crc32>"
