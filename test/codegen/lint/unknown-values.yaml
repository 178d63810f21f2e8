protocol: better
doc: A protocol.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  Frozen: { doc: "It is decided.", enum: u8, values: { Red: { tag: 1, doc: "Like a rose." } } }
  Open: { doc: "It is not.", enum: u8, since: 2, values: { Red: { tag: 1, doc: "Like a rose." } } }
  Said: { doc: "It is kept.", enum: u8, since: 2, unknown: keep, values: { Red: { tag: 1, doc: "Like a rose." } } }
messages:
  client:
    Ping: { tag: 1, doc: "Are you there?", fields: { frozen: Frozen, open: { type: Open?, since: 2 }, said: { type: Said?, since: 2 } } }
# ---
# unknown-values.yaml:9:3 warning L019 unknown values: Open does not say how to treat an unlisted number
#   |
# 9 |   Open: { doc: "It is not.", enum: u8, since: 2, values: { Red: { tag: 1, doc: "Like a rose." } } }
#   |   ^^^^ add one: unknown: reject refuses the message; unknown: keep gives { unknown: number }
