# errors-of-two-kinds.yaml:19:44 S011 key: unknown key "colour"
#    |
# 19 |     Ping: { tag: 1, doc: "Are you there?", colour: red }
#    |                                            ^^^^^^ known here: tag, unknown, since, removed, deprecated, from, doc, fields, examples
#
# errors-of-two-kinds.yaml:20:49 T002 type: there is no type "Idd"
#    |
# 20 |     Pong: { tag: 2, doc: "I am.", fields: { id: Idd } }
#    |                                                 ^^^ no types are declared

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8 }
types: {}
messages:
  client:
    Ping: { tag: 1, doc: "Are you there?", colour: red }
    Pong: { tag: 2, doc: "I am.", fields: { id: Idd } }
