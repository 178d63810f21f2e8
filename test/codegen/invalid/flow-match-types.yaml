# flow-match-types.yaml:41:31 F003 flow: "nonce" is Id in Ping and Other in Pong
#    |
# 41 |   ping: { ask: Ping, answer: [Pong], match: nonce }
#    |                               ^^^^ give both the same type
#
# flow-match-types.yaml:42:45 F003 flow: "id" of Ping can be absent, and then no answer matches
#    |
# 42 |   pong: { ask: Ping, answer: [Pong], match: id }
#    |                                             ^^ match on a field that is not optional
#
# flow-match-types.yaml:43:32 F003 flow: "id" of Maybe can be absent, and then the answer matches no call
#    |
# 43 |   maybe: { ask: Ping, answer: [Maybe], match: id }
#    |                                ^^^^^ match on a field that is not optional
#
# flow-match-types.yaml:43:47 F003 flow: "id" of Ping can be absent, and then no answer matches
#    |
# 43 |   maybe: { ask: Ping, answer: [Maybe], match: id }
#    |                                               ^^ match on a field that is not optional

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8 }
types:
  Id: { type: u32, example: 7, doc: "A number." }
  Other: { type: u32, example: 7, doc: "Another number." }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields: { nonce: Id, id: Id? }
  server:
    Pong: { tag: 1, doc: "I am.", fields: { nonce: Other, id: Id } }
    Bye: { tag: 2, doc: "I am not." }
    Pung: { tag: 3, doc: "And you?" }
    Maybe: { tag: 4, doc: "Perhaps.", fields: { id: Id? } }
flows:
  ping: { ask: Ping, answer: [Pong], match: nonce }
  pong: { ask: Ping, answer: [Pong], match: id }
  maybe: { ask: Ping, answer: [Maybe], match: id }
