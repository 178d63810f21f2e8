# tag-duplicate.yaml:21:19 U001 duplicate tag: tag 1 is already used by On (line 20)
#    |
# 21 |       Off: { tag: 1, doc: "Off." }
#    |                   ^ 2 is free
#
# tag-duplicate.yaml:26:18 U001 duplicate tag: tag 1 is already used by Ping (line 25)
#    |
# 26 |     Pong: { tag: 1, doc: "I am.", fields: { state: State } }
#    |                  ^ 2 is free

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8 }
types:
  State:
    enum: u8
    values:
      On: { tag: 1, doc: "On." }
      Off: { tag: 1, doc: "Off." }
    doc: A state.
messages:
  client:
    Ping: { tag: 0x01, doc: "Are you there?" }
    Pong: { tag: 1, doc: "I am.", fields: { state: State } }
