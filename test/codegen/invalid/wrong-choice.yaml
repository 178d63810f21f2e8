# wrong-choice.yaml:19:16 S013 choice: "status" cannot be "final"
#    |
# 19 |   1: { status: final, packing: bits, doc: "First." }
#    |                ^^^^^ one of draft, frozen, retired
#
# wrong-choice.yaml:19:32 S013 choice: "packing" cannot be "bits"
#    |
# 19 |   1: { status: final, packing: bits, doc: "First." }
#    |                                ^^^^ one of bit, byte
#
# wrong-choice.yaml:20:31 S013 choice: "byteOrder" cannot be "bigg"
#    |
# 20 | frame: { tag: u32, byteOrder: bigg }
#    |                               ^^^^ one of big, little

protocol: bad
doc: A protocol.
versions:
  1: { status: final, packing: bits, doc: "First." }
frame: { tag: u32, byteOrder: bigg }
types: {}
messages:
  client:
    Ping: { tag: 1, doc: "Are you there?" }
