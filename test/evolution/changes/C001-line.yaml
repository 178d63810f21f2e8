# C001-line.yaml:22:3 C001 wire: version 1: frame.line was {"escaped":[17],"escaping":"hdlc"} and is {"escaping":"slip"}
#    |
# 22 |   line: { escaping: slip }
#    |   ^^^^ put it back; different escaping or delimiters make it a different protocol
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame:
  tag: u8
  line: { escaping: hdlc, escaped: [0x11] }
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
  line: { escaping: slip }
messages:
  client:
    Order: { tag: 1, doc: "Order things." }
