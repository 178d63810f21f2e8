# C001-spelling-of-a-line-is-fine.yaml:17:6 note C061 prose: the schema changed in its docs, units, deprecations, examples or limits only
#    |
# 17 | doc: A shop.
#    |      ^^^^^^^
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame:
  tag: u8
  line: { escaping: hdlc, escaped: [0x11..0x12] }
messages:
  client:
    Order: { tag: 1, doc: "Order things." }
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame:
  tag: u8
  line: { escaping: hdlc, escaped: [18, 17] }
messages:
  client:
    Order: { tag: 1, doc: "Order things." }
