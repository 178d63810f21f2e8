# C002-invalid.yaml:33:3 C002 narrower: version 1: Option used to keep invalid cases and now refuses them
#    |
# 33 |   Option:
#    |   ^^^^^^ older programs pass such cases on; write invalid: keep again
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame: { version: u8, tag: u8 }
types:
  Option:
    doc: A wish.
    union: u8
    size: u8
    unknown: keep
    invalid: keep
    cases:
      Floor: { tag: 1, doc: "Where to.", fields: { floor: { type: u8, example: 1, doc: "Counted from 0." } } }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        option: Option
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame: { version: u8, tag: u8 }
types:
  Option:
    doc: A wish.
    union: u8
    size: u8
    unknown: keep
    cases:
      Floor: { tag: 1, doc: "Where to.", fields: { floor: { type: u8, example: 1, doc: "Counted from 0." } } }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        option: Option
