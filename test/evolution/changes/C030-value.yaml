# C030-value.yaml:38:7 C030 renamed: version 1: State.Shipped is the new name of Sent (tag 2): the bytes are unchanged, but programs that use Sent no longer compile
#    |
# 38 |       Shipped: { tag: 2, doc: "On its way." }
#    |       ^^^^^^^ keep Sent, or allow it with --allow-source and release a new major version of the package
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
    enum: u8
    values:
      Open: { tag: 1, doc: "Not sent." }
      Shipped: { tag: 2, doc: "On its way." }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        state: State
