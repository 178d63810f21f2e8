protocol: better
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { version: u8, tag: u8 }
types:
  Bad: { type: string<u8>, pattern: "(a+)+", example: a, doc: "What takes long." }
  Worse: { type: string<u8>, pattern: "x(?:[a-z]{2,}(-b)?){3,}", example: xaaaaaa, doc: "The same." }
  Deep: { type: string<u8>, pattern: "((a*)b)*", example: b, doc: "The same." }
  Fine: { type: string<u8>, pattern: "[*+(]+(a|b)*(c+)?\\(x+\\)*", example: "*(x)", doc: "What does not." }
messages:
  client:
    Ping: { tag: 1, doc: "Are you there?", fields: { bad: Bad, worse: Worse, deep: Deep, fine: Fine } }
# ---
# pattern.yaml:7:37 warning L021 pattern: this repeats a group that holds a repetition, which can take exponential time
#   |
# 7 |   Bad: { type: string<u8>, pattern: "(a+)+", example: a, doc: "What takes long." }
#   |                                     ^^^^^^^ remove one of the two repetitions
#
# pattern.yaml:8:39 warning L021 pattern: this repeats a group that holds a repetition, which can take exponential time
#   |
# 8 |   Worse: { type: string<u8>, pattern: "x(?:[a-z]{2,}(-b)?){3,}", example: xaaaaaa, doc: "The same." }
#   |                                       ^^^^^^^^^^^^^^^^^^^^^^^^^ remove one of the two repetitions
#
# pattern.yaml:9:38 warning L021 pattern: this repeats a group that holds a repetition, which can take exponential time
#   |
# 9 |   Deep: { type: string<u8>, pattern: "((a*)b)*", example: b, doc: "The same." }
#   |                                      ^^^^^^^^^^ remove one of the two repetitions
