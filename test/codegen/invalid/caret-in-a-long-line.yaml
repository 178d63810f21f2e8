# caret-in-a-long-line.yaml:14:330 S011 key: unknown key "zebra"
#    |
# 14 | …re you there? Are you there? ", tag: 1, zebra: 1, fields: { id: { type: bool, doc: "Y…
#    |                                          ^^^^^ known here: tag, unknown, since, removed, deprecated, from, doc, fields, examples

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8 }
types: {}
messages:
  client:
    Ping: { doc: "Are you there? Are you there? Are you there? Are you there? Are you there? Are you there? Are you there? Are you there? Are you there? Are you there? Are you there? Are you there? Are you there? Are you there? Are you there? Are you there? Are you there? Are you there? Are you there? Are you there? ", tag: 1, zebra: 1, fields: { id: { type: bool, doc: "Yes. Yes. Yes. Yes. Yes. Yes. Yes. Yes. Yes. Yes. Yes. Yes. Yes. Yes. Yes. Yes. Yes. Yes. Yes. Yes. Yes. Yes. Yes. Yes. Yes. Yes. Yes. Yes. Yes. Yes. " } } }
