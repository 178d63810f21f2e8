# caret-behind-wide-text.yaml:14:39 S011 key: unknown key "zebra"
#    |
# 14 |     Ping: { doc: "Ça va? 👋", tag: 1, zebra: 1 }
#    |                                       ^^^^^ known here: tag, unknown, since, removed, deprecated, from, doc, fields, examples

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8 }
types: {}
messages:
  client:
    Ping: { doc: "Ça va? 👋", tag: 1, zebra: 1 }
