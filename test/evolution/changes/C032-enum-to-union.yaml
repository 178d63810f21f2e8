# C032-enum-to-union.yaml:38:3 note C032 enum and union: versions 1 and 2: State was of the kind enum and is of the kind union: the bytes are unchanged, but the TypeScript type changes
#    |
# 38 |   State:
#    |   ^^^^^
#
# C032-enum-to-union.yaml:44:7 note C010 new member: version 2: case State.Lost (tag 3) is new
#    |
# 44 |       Lost: { tag: 3, since: 2, doc: "Gone.", fields: { where: { type: u8, example: 1, doc: "A place." } } }
#    |       ^^^^
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  State:
    doc: Where it stands.
    enum: u8
    values:
      Open: { tag: 1, doc: "Not sent." }
      Sent: { tag: 2, doc: "On its way." }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        state: State
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  State:
    doc: Where it stands.
    union: u8
    cases:
      Open: { tag: 1, doc: "Not sent." }
      Sent: { tag: 2, doc: "On its way." }
      Lost: { tag: 3, since: 2, doc: "Gone.", fields: { where: { type: u8, example: 1, doc: "A place." } } }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        state: State
