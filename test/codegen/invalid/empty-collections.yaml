# empty-collections.yaml:22:30 S010 shape: "values" is empty
#    |
# 22 |   State: { enum: u8, values: {}, doc: "A state." }
#    |                              ^^ the values by name, such as { Red: { tag: 1 } }
#
# empty-collections.yaml:25:52 S010 shape: "fields" is empty
#    |
# 25 |     Ping: { tag: 1, doc: "Are you there?", fields: {} }
#    |                                                    ^^ leave it out
#
# empty-collections.yaml:27:30 S010 shape: "answer" is empty
#    |
# 27 |   ping: { ask: Ping, answer: [] }
#    |                              ^^ names of the messages that answer

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8 }
types:
  State: { enum: u8, values: {}, doc: "A state." }
messages:
  client:
    Ping: { tag: 1, doc: "Are you there?", fields: {} }
flows:
  ping: { ask: Ping, answer: [] }
