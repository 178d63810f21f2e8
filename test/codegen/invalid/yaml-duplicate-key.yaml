# yaml-duplicate-key.yaml:16:5 S003 duplicate key: "Ping" is a duplicate key
#    |
# 16 |     Ping: { tag: 3, doc: "Are you still there?" }
#    |     ^^^^ the first is on line 14

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8 }
types: {}
messages:
  client:
    Ping: { tag: 1, doc: "Are you there?" }
    Pong: { tag: 2, doc: "I am." }
    Ping: { tag: 3, doc: "Are you still there?" }
