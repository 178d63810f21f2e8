# C002-unknown.yaml:33:3 C002 narrower: version 1: State used to keep unknown values and now refuses them
#    |
# 33 |   State:
#    |   ^^^^^ older programs send values that are not listed; write unknown: keep again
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
    values:
      Open: { tag: 1, doc: "Not sent." }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        state: State
