# flow-marks.yaml:77:47 F010 marked end: Flags has no field "don"
#    |
# 77 |   a: { ask: Get, answer: [Row], last: { when: flags.don }, inOrder: true }
#    |                                               ^^^^^^^^^ did you mean "done"?
#
# flow-marks.yaml:78:54 F010 marked end: Other has no field "flags"
#    |
# 78 |   b: { ask: Get, answer: [Row, Other], last: { when: flags.done }, inOrder: true }
#    |                                                      ^^^^^^^^^^ add it to Other
#
# flow-marks.yaml:79:54 F010 marked end: "index" is i8 in Row and u8 in Other
#    |
# 79 |   c: { ask: Get, answer: [Row, Other], last: { when: index=0 }, inOrder: true }
#    |                                                      ^^^^^^^ give both the same type
#
# flow-marks.yaml:80:47 F010 marked end: "hasNote" is not in every value of Row
#    |
# 80 |   d: { ask: Get, answer: [Row], last: { when: hasNote=false }, inOrder: true }
#    |                                               ^^^^^^^^^^^^^ name a field that all versions have, that is never absent, and that the program sets
#
# flow-marks.yaml:81:47 F010 marked end: "late" is not in every value of Row
#    |
# 81 |   e: { ask: Get, answer: [Row], last: { when: late=true }, inOrder: true }
#    |                                               ^^^^^^^^^ name a field that all versions have, that is never absent, and that the program sets
#
# flow-marks.yaml:82:47 F010 marked end: "state" is an enum, so the condition lists names
#    |
# 82 |   f: { ask: Get, answer: [Row], last: { when: state=2 }, inOrder: true }
#    |                                               ^^^^^^^ write when: state=Done
#
# flow-marks.yaml:83:47 F010 marked end: "flags.done" is true or false
#    |
# 83 |   g: { ask: Get, answer: [Row], last: { when: flags.done=2 }, inOrder: true }
#    |                                               ^^^^^^^^^^^^ write when: flags.done=true
#
# flow-marks.yaml:84:47 F010 marked end: "size" is f32, which when and by cannot refer to
#    |
# 84 |   h: { ask: Get, answer: [Row], last: { when: size=1 }, inOrder: true }
#    |                                               ^^^^^^ refer to a number, a flag or a text
#
# flow-marks.yaml:85:47 F010 marked end: "index" is never 200
#    |
# 85 |   i: { ask: Get, answer: [Row], last: { when: index=200 }, inOrder: true }
#    |                                               ^^^^^^^^^ its numbers are -128..127
#
# flow-marks.yaml:86:67 F011 stream: "index" cannot count
#    |
# 86 |   j: { ask: Get, answer: [Row], last: [], inOrder: true, counter: index }
#    |                                                                   ^^^^^ give it an unsigned integer type, without scale, offset or not
#
# flow-marks.yaml:87:84 F011 stream: the flow uses "index" for something else
#    |
# 87 |   k: { ask: Get, answer: [Other], last: { when: index=9 }, inOrder: true, counter: index }
#    |                                                                                    ^^^^^ add a field that only counts, such as index: u32
protocol: bad
versions: { 1: { status: draft }, 2: { status: draft } }
frame: { version: u8, tag: u8 }
types:
  Flags: { struct: { done: bit, spare: { type: u7, value: 0 } } }
  State: { enum: u8, values: { Running: { tag: 1 }, Done: { tag: 2 } } }
messages:
  client:
    Get: { tag: 1 }
  server:
    Row:
      tag: 1
      fields:
        flags: Flags
        state: State
        index: i8
        hasNote: bool
        note: { type: u8, when: hasNote }
        size: f32
        late: { type: bool, since: 2, default: false }
    Other: { tag: 2, fields: { index: u8 } }
flows:
  a: { ask: Get, answer: [Row], last: { when: flags.don }, inOrder: true }
  b: { ask: Get, answer: [Row, Other], last: { when: flags.done }, inOrder: true }
  c: { ask: Get, answer: [Row, Other], last: { when: index=0 }, inOrder: true }
  d: { ask: Get, answer: [Row], last: { when: hasNote=false }, inOrder: true }
  e: { ask: Get, answer: [Row], last: { when: late=true }, inOrder: true }
  f: { ask: Get, answer: [Row], last: { when: state=2 }, inOrder: true }
  g: { ask: Get, answer: [Row], last: { when: flags.done=2 }, inOrder: true }
  h: { ask: Get, answer: [Row], last: { when: size=1 }, inOrder: true }
  i: { ask: Get, answer: [Row], last: { when: index=200 }, inOrder: true }
  j: { ask: Get, answer: [Row], last: [], inOrder: true, counter: index }
  k: { ask: Get, answer: [Other], last: { when: index=9 }, inOrder: true, counter: index }
