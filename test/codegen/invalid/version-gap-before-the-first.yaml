# version-gap-before-the-first.yaml:8:3 V001 version gap: version 5 leaves a gap: the first version is 1
#   |
# 8 |   5: { status: draft, packing: byte, doc: "First." }
#   |   ^ number it 1, and add wire: 5 if frames carry that number
protocol: small
doc: A protocol.
versions:
  5: { status: draft, packing: byte, doc: "First." }
frame: { version: u8, tag: u8 }
types: {}
messages:
  client:
    Ping: { tag: 1, doc: "Are you there?" }
