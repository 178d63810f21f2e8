# C003-invalid.yaml:32:3 warning C003 wider: version 1: Option used to refuse invalid cases and now keeps them
#    |
# 32 |   Option:
#    |   ^^^^^^ older programs refuse them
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
