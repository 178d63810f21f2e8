# C030-message.yaml:35:5 C030 renamed: version 1: client.Withdraw is the new name of Cancel (tag 2): the bytes are unchanged, but programs that use Cancel no longer compile
#    |
# 35 |     Withdraw: { tag: 2, doc: "Take it back." }
#    |     ^^^^^^^^ keep Cancel, or allow it with --allow-source and release a new major version of the package
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types: {}
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        id: { type: u32, example: 7, doc: "A number." }
    Cancel: { tag: 2, doc: "Take it back." }
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types: {}
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        id: { type: u32, example: 7, doc: "A number." }
    Withdraw: { tag: 2, doc: "Take it back." }
