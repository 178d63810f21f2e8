# C001-true-byte.yaml:18:29 C001 wire: version 1: frame.trueByte was 255 and is 1
#    |
# 18 | frame: { tag: u8, trueByte: 1 }
#    |                             ^ put it back; a different frame makes it a different protocol
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame: { tag: u8, trueByte: 0xff }
messages:
  client:
    Order: { tag: 1, doc: "Order things.", fields: { isGift: { type: bool, doc: "A flag." } } }
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame: { tag: u8, trueByte: 1 }
messages:
  client:
    Order: { tag: 1, doc: "Order things.", fields: { isGift: { type: bool, doc: "A flag." } } }
