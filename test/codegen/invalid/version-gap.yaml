# version-gap.yaml:10:3 V001 version gap: version 3 leaves a gap: version 1 is the one before
#    |
# 10 |   3: { status: draft, packing: byte, doc: "Third." }
#    |   ^ number it 2, and add wire: 3 if frames carry that number

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
  3: { status: draft, packing: byte, doc: "Third." }
frame: { version: u8, tag: u8 }
types: {}
messages:
  client:
    Ping: { tag: 1, doc: "Are you there?" }
