# missing-kind-of-type.yaml:12:3 S012 key: type "Nothing" has no definition
#    |
# 12 |   Nothing: { doc: "Says nothing." }
#    |   ^^^^^^^ give it one of type, enum, union, struct

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8 }
types:
  Nothing: { doc: "Says nothing." }
messages:
  client:
    Ping: { tag: 1, doc: "Are you there?" }
