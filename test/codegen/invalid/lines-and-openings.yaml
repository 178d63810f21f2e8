# lines-and-openings.yaml:45:43 B001 line: 0x5e would be written as 7d 7e, which aborts a frame
#    |
# 45 |   line: { escaping: hdlc, escaped: [0x11, 0x50..0x5f, 0x20..0x100, 9..3, "..7"], delimiter: [0x0a] }
#    |                                           ^^^^^^^^^^ leave this byte out
#
# lines-and-openings.yaml:45:55 B001 line: 0x20..0x100 is neither a byte nor a range of bytes
#    |
# 45 |   line: { escaping: hdlc, escaped: [0x11, 0x50..0x5f, 0x20..0x100, 9..3, "..7"], delimiter: [0x0a] }
#    |                                                       ^^^^^^^^^^^ write 0x11, or 0x00..0x1f
#
# lines-and-openings.yaml:45:68 B001 line: 9..3 is neither a byte nor a range of bytes
#    |
# 45 |   line: { escaping: hdlc, escaped: [0x11, 0x50..0x5f, 0x20..0x100, 9..3, "..7"], delimiter: [0x0a] }
#    |                                                                    ^^^^ write 0x11, or 0x00..0x1f
#
# lines-and-openings.yaml:45:74 B001 line: ..7 is neither a byte nor a range of bytes
#    |
# 45 |   line: { escaping: hdlc, escaped: [0x11, 0x50..0x5f, 0x20..0x100, 9..3, "..7"], delimiter: [0x0a] }
#    |                                                                          ^^^^^ write 0x11, or 0x00..0x1f
#
# lines-and-openings.yaml:45:82 B001 line: hdlc has a delimiter of its own
#    |
# 45 |   line: { escaping: hdlc, escaped: [0x11, 0x50..0x5f, 0x20..0x100, 9..3, "..7"], delimiter: [0x0a] }
#    |                                                                                  ^^^^^^^^^ leave it out
#
# lines-and-openings.yaml:47:13 B002 opening: there is no family "greting"
#    |
# 47 |     usual: [greting, usual]
#    |             ^^^^^^^ did you mean "greeting"?
#
# lines-and-openings.yaml:47:22 B002 opening: usual has openings, so it cannot be one
#    |
# 47 |     usual: [greting, usual]
#    |                      ^^^^^ list all openings in one place, under the family of the regular frames
#
# lines-and-openings.yaml:48:5 B002 opening: there is no family "other"
#    |
# 48 |     other: [greeting]
#    |     ^^^^^ the families are greeting, usual
protocol: lines
doc: Has a wrong line and wrong openings.

frame:
  tag: u8
  line: { escaping: hdlc, escaped: [0x11, 0x50..0x5f, 0x20..0x100, 9..3, "..7"], delimiter: [0x0a] }
  openings:
    usual: [greting, usual]
    other: [greeting]

messages:
  greeting:
    Hello: { tag: 1, doc: "Comes first." }

  usual:
    Ping: { tag: 1, doc: "Comes later." }
