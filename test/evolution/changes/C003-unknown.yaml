# C003-unknown.yaml:32:3 warning C003 wider: version 1: State used to refuse unknown values and now keeps them
#    |
# 32 |   State:
#    |   ^^^^^ older programs refuse what is not listed, and switches over the type have a new case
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
    enum: u8
    unknown: keep
    values:
      Open: { tag: 1, doc: "Not sent." }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        state: State
