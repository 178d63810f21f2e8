# version-beyond-u8.yaml:15:3 V001 version gap: version 256 leaves a gap: version 1 is the one before
#    |
# 15 |   256: { status: draft, packing: byte, doc: "v" }
#    |   ^^^ number it 2, and add wire: 256 if frames carry that number
#
# version-beyond-u8.yaml:16:19 V007 version on the wire: version 256 does not fit u8
#    |
# 16 | frame: { version: u8, tag: u8 }
#    |                   ^^ write version: u16

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "v" }
  256: { status: draft, packing: byte, doc: "v" }
frame: { version: u8, tag: u8 }
types: {}
messages:
  client:
    Ping: { tag: 1, doc: "Are you there?" }
