# ranges-in-conditions.yaml:40:36 P002 earlier field: "size" is never 256..
#    |
# 40 |         above: { type: Cell, when: size>255 }
#    |                                    ^^^^^^^^ its numbers are 0..255
#
# ranges-in-conditions.yaml:41:40 P002 earlier field: "size" is never 9..2
#    |
# 41 |         backwards: { type: Cell, when: size=9..2 }
#    |                                        ^^^^^^^^^ write 2..9
#
# ranges-in-conditions.yaml:42:35 P002 earlier field: "name" is a text, so it needs a value
#    |
# 42 |         text: { type: Cell, when: name>=2 }
#    |                                   ^^^^^^^ write when: name=VALUE
#
# ranges-in-conditions.yaml:43:35 P002 earlier field: a range of an enum that keeps unknown values has at most 1024 numbers
#    |
# 43 |         many: { type: Cell, when: code>0 }
#    |                                   ^^^^^^ negate the condition: code!=…
#
# ranges-in-conditions.yaml:44:49 P002 earlier field: a number of 5..9 has a case already
#    |
# 44 |         twice: { by: size, cases: { 1..5: Cell, "5..9,20": Code }, doc: "Has two types for 5." }
#    |                                                 ^^^^^^^^^ write each value once
protocol: bad
doc: Ranges that decide nothing.
frame: { tag: u8 }
types:
  Cell: { type: u8, example: 1, doc: "A number." }
  Code: { enum: u16, unknown: keep, doc: "A code.", values: { Fine: { tag: 0, doc: "It worked." } } }
messages:
  client:
    Ask:
      tag: 1
      doc: Asks.
      fields:
        size: Cell
        code: Code
        name: { type: string<u8>, example: a, doc: "A name." }
        above: { type: Cell, when: size>255 }
        backwards: { type: Cell, when: size=9..2 }
        text: { type: Cell, when: name>=2 }
        many: { type: Cell, when: code>0 }
        twice: { by: size, cases: { 1..5: Cell, "5..9,20": Code }, doc: "Has two types for 5." }
