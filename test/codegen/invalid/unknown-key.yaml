# unknown-key.yaml:29:44 S011 key: unknown key "feilds"
#    |
# 29 |     Ping: { tag: 1, doc: "Are you there?", feilds: { id: u8 } }
#    |                                            ^^^^^^ did you mean "fields"?
#
# unknown-key.yaml:30:21 S011 key: unknown key "description"
#    |
# 30 |     Pong: { tag: 2, description: "I am." }
#    |                     ^^^^^^^^^^^ did you mean "doc"?
#
# unknown-key.yaml:31:38 S011 key: unknown key "optional"
#    |
# 31 |     Gone: { tag: 3, doc: "No more.", optional: true }
#    |                                      ^^^^^^^^ an optional field has a type with a question mark: T?
#
# unknown-key.yaml:32:35 S011 key: unknown key "zebra"
#    |
# 32 |     Help: { tag: 4, doc: "Help.", zebra: 1 }
#    |                                   ^^^^^ known here: tag, unknown, since, removed, deprecated, from, doc, fields, examples

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8 }
types: {}
messages:
  client:
    Ping: { tag: 1, doc: "Are you there?", feilds: { id: u8 } }
    Pong: { tag: 2, description: "I am." }
    Gone: { tag: 3, doc: "No more.", optional: true }
    Help: { tag: 4, doc: "Help.", zebra: 1 }
