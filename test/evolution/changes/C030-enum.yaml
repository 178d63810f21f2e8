# C030-enum.yaml:32:3 C030 renamed: version 1: Stage is the new name of the type State: the bytes are unchanged, but programs that import State no longer compile
#    |
# 32 |   Stage:
#    |   ^^^^^ keep State, or allow it with --allow-source and release a new major version of the package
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
  Stage:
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
        state: Stage
