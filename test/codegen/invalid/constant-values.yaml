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
# constant-values.yaml:48:27 P007 constant: Point has no value that could be in a schema as a constant
#    |
# 48 |         c: { type: Point, value: { x: 1 }, doc: "A struct." }
#    |                           ^^^^^ a constant is an integer, a text or bytes[n]; give the parts of a struct theirs
#
# constant-values.yaml:49:25 P007 constant: "d" never changes, so no program could say whether it is there
#    |
# 49 |         d: { type: u8?, value: 1, doc: "May be there." }
#    |                         ^^^^^ leave it always there, or leave value out
#
# constant-values.yaml:50:34 P007 constant: "e" never changes, so range says nothing
#    |
# 50 |         e: { type: u8, value: 1, range: 1..2, example: 1, doc: "Says too much." }
#    |                                  ^^^^^ remove it
#
# constant-values.yaml:50:47 P007 constant: "e" never changes, so example says nothing
#    |
# 50 |         e: { type: u8, value: 1, range: 1..2, example: 1, doc: "Says too much." }
#    |                                               ^^^^^^^ remove it
#
# constant-values.yaml:52:29 E006 example: "flag" follows from the rest of the message, so no value has it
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
