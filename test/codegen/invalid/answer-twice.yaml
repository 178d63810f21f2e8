# answer-twice.yaml:16:30 S010 shape: "answer" names "Ping" twice
#    |
# 16 |   ping: { ask: Ping, answer: [Ping, Ping] }
#    |                              ^^^^^^^^^^^^ remove the duplicate

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8 }
types: {}
messages:
  client:
    Ping: { tag: 1, doc: "Are you there?" }
flows:
  ping: { ask: Ping, answer: [Ping, Ping] }
