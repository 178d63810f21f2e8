# line-without-end.yaml:14:3 B001 line: line does not define where a frame ends
#    |
# 14 |   line: { escaped: [0x11] }
#    |   ^^^^ add escaping or delimiter
#
# line-without-end.yaml:14:11 B001 line: only hdlc can escape further bytes
#    |
# 14 |   line: { escaped: [0x11] }
#    |           ^^^^^^^ leave it out
protocol: lines
doc: Has a line without an end.

frame:
  line: { escaped: [0x11] }

messages:
  usual:
    Ping: { doc: "Has one byte.", fields: { id: { type: u8, example: 1, doc: "Any number." } } }
