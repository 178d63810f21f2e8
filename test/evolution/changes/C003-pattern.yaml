# C003-pattern.yaml:33:9 warning C003 wider: version 1: client.Order.t took texts like [a-z]+ and takes any
#    |
# 33 |         t: { type: string<u8>, example: tea, doc: "A value." }
#    |         ^ older programs refuse the new values; to widen only the decoders, keep the old constraint and add check: encode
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
        t: { type: string<u8>, example: tea, pattern: "[a-z]+", doc: "A value." }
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
        t: { type: string<u8>, example: tea, doc: "A value." }
