# constant-values.yaml:46:31 E003 value: 256 does not fit u8
#    |
# 46 |         a: { type: u8, value: 256, doc: "Too great." }
#    |                               ^^^ u8 is 0..255
#
# constant-values.yaml:47:31 E002 value: u8 is a whole number, not "one"
#    |
# 47 |         b: { type: u8, value: one, doc: "A text." }
#    |                               ^^^
#
# constant-values.yaml:48:27 P007 constant: Point cannot be a constant
#    |
# 48 |         c: { type: Point, value: { x: 1 }, doc: "A struct." }
#    |                           ^^^^^ a constant is an integer, a text or bytes[n]; for a struct, make each of its fields a constant
#
# constant-values.yaml:49:25 P007 constant: "d" is a constant, so a program cannot choose whether it is present
#    |
# 49 |         d: { type: u8?, value: 1, doc: "May be there." }
#    |                         ^^^^^ make it required, or remove value
#
# constant-values.yaml:50:34 P007 constant: "e" is a constant, so range has no effect
#    |
# 50 |         e: { type: u8, value: 1, range: 1..2, example: 1, doc: "Says too much." }
#    |                                  ^^^^^ remove it
#
# constant-values.yaml:50:47 P007 constant: "e" is a constant, so example has no effect
#    |
# 50 |         e: { type: u8, value: 1, range: 1..2, example: 1, doc: "Says too much." }
#    |                                               ^^^^^^^ remove it
#
# constant-values.yaml:52:29 E006 example: "flag" is computed by the encoder, so it is not part of the value
#    |
# 52 |         flag: { type: bool, example: true, doc: "Follows from what is there." }
#    |                             ^^^^^^^ remove example
protocol: bad
doc: A protocol.
frame: { tag: u8 }
types:
  Point: { doc: "A place.", struct: { x: { type: u8, example: 1, doc: "Across." } } }
messages:
  client:
    Move:
      tag: 1
      doc: Moves something.
      fields:
        a: { type: u8, value: 256, doc: "Too great." }
        b: { type: u8, value: one, doc: "A text." }
        c: { type: Point, value: { x: 1 }, doc: "A struct." }
        d: { type: u8?, value: 1, doc: "May be there." }
        e: { type: u8, value: 1, range: 1..2, example: 1, doc: "Says too much." }
        f: { type: "bytes[2]", value: { hex: "f9 be" }, doc: "Fine." }
        flag: { type: bool, example: true, doc: "Follows from what is there." }
        g: { type: u8, when: flag, example: 1, doc: "A number." }
