# C052-example-of-a-case.yaml:37:7 C052 lock: version 1: example Payment.Card changed, and is a test vector
#    |
# 37 |       Card: { tag: 2, doc: "By card.", fields: { number: { type: string<u8>, example: "5678", doc: "Its number." } } }
#    |       ^^^^ put it back, and add the new one under examples; or allow it with --allow C052 --because TEXT
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  Payment:
    doc: How an order is paid.
    union: u8
    cases:
      Cash: { tag: 1, doc: "On delivery." }
      Card: { tag: 2, doc: "By card.", fields: { number: { type: string<u8>, example: "1234", doc: "Its number." } } }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields: { payment: Payment }
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  Payment:
    doc: How an order is paid.
    union: u8
    cases:
      Cash: { tag: 1, doc: "On delivery." }
      Card: { tag: 2, doc: "By card.", fields: { number: { type: string<u8>, example: "5678", doc: "Its number." } } }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields: { payment: Payment }
