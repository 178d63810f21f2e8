# every-version-retired.yaml:9:16 V009 version status: every version is retired, so there is none left to use
#   |
# 9 |   1: { status: retired, packing: byte, doc: "First." }
#   |                ^^^^^^^ keep the newest version frozen or draft

protocol: bad
doc: A protocol.
versions:
  1: { status: retired, packing: byte, doc: "First." }
frame: { tag: u8 }
types: {}
messages:
  client:
    Ping: { tag: 1, doc: "Are you there?" }
