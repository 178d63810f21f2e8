# frame-parts.yaml:64:3 P004 frame: the header replaces tag
#    |
# 64 |   tag: u8
#    |   ^^^ write it as a field of the header, with tag<u8>
#
# frame-parts.yaml:66:19 P003 part of a frame: Kind cannot tell messages apart
#    |
# 66 |     kind: { type: tag<Kind>, doc: "Which message." }
#    |                   ^^^^^^^^^ a tag is an integer or a text of a fixed size, written as such: tag<u8>, tag<string[1]>
#
# frame-parts.yaml:67:20 P003 part of a frame: the tag is "kind" already
#    |
# 67 |     other: { type: tag<u8>, doc: "Which message, again." }
#    |                    ^^^^^^^ one tag tells messages apart; give this field its own type
#
# frame-parts.yaml:68:43 P002 earlier field: no message has the tag 7
#    |
# 68 |     flags: { type: u8, by: kind, cases: { 7: Flags }, example: 1, doc: "How." }
#    |                                           ^ remove the case, or add the message
#
# frame-parts.yaml:69:29 P002 earlier field: no message has such a tag
#    |
# 69 |     more: { type: u8, when: kind=9, example: 1, doc: "More." }
#    |                             ^^^^^^ remove the field, or add the message
#
# frame-parts.yaml:71:5 P004 frame: there is no family "sever"
#    |
# 71 |     sever: { kind: tag<u8> }
#    |     ^^^^^ families are client
#
# frame-parts.yaml:73:13 P003 part of a frame: nothing follows "length" that it could count
#    |
# 73 |     length: length<u16>
#    |             ^^^^^^^^^^^ write it in the header
#
# frame-parts.yaml:74:5 P004 frame: "note" has no fixed size, so a reader cannot tell where the trailer begins
#    |
# 74 |     note: { type: string<u8>, example: a, doc: "A note." }
#    |     ^^^^ use a number, or bytes[n]
#
# frame-parts.yaml:78:17 P003 part of a frame: check<u32, crc32> describes the bytes around a field, so Sum cannot be an alias of it
#    |
# 78 |   Sum: { type: "check<u32, crc32>", doc: "A checksum." }
#    |                 ^^^^^^^^^^^^^^^^^ write it in the field
#
# frame-parts.yaml:85:36 P003 part of a frame: length<u16> is a field, not a part of another type
#    |
# 85 |         lengths: { type: "list<u8, length<u16>>", doc: "Lengths." }
#    |                                    ^^^^^^^^^^^ write it as a field
#
# frame-parts.yaml:87:24 P003 part of a frame: "maybe" cannot be optional
#    |
# 87 |         maybe: { type: align<4>?, doc: "Padding." }
#    |                        ^^^^^^^^ leave the ? out
#
# frame-parts.yaml:88:24 P003 part of a frame: a tag tells messages apart, so it is in the header of the frame
#    |
# 88 |         kind2: { type: tag<u8>, doc: "Which." }
#    |                        ^^^^^^^ write it in frame.head, or use a union
protocol: bad
doc: A protocol.
functions: ./functions.ts
frame:
  tag: u8
  head:
    kind: { type: tag<Kind>, doc: "Which message." }
    other: { type: tag<u8>, doc: "Which message, again." }
    flags: { type: u8, by: kind, cases: { 7: Flags }, example: 1, doc: "How." }
    more: { type: u8, when: kind=9, example: 1, doc: "More." }
  heads:
    sever: { kind: tag<u8> }
  tail:
    length: length<u16>
    note: { type: string<u8>, example: a, doc: "A note." }
types:
  Kind: { type: u8, example: 1, doc: "Which." }
  Flags: { type: u8, example: 1, doc: "How." }
  Sum: { type: "check<u32, crc32>", doc: "A checksum." }
messages:
  client:
    Nested:
      tag: 1
      doc: Has parts of frames where they cannot be.
      fields:
        lengths: { type: "list<u8, length<u16>>", doc: "Lengths." }
        sum: Sum
        maybe: { type: align<4>?, doc: "Padding." }
        kind2: { type: tag<u8>, doc: "Which." }
