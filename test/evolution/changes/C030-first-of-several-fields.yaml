# C030-first-of-several-fields.yaml:57:7 C030 renamed: version 1: Place.across is the new name of x: the bytes are unchanged, but programs that use x no longer compile
#    |
# 57 |       across: { type: u8, example: 1, doc: "A value." }
#    |       ^^^^^^ keep x, or allow it with --allow-source and release a new major version of the package
#
# C030-first-of-several-fields.yaml:67:11 C030 renamed: version 1: Payment.Card.card is the new name of number: the bytes are unchanged, but programs that use number no longer compile
#    |
# 67 |           card: { type: u32, example: 7, doc: "A value." }
#    |           ^^^^ keep number, or allow it with --allow-source and release a new major version of the package
#
# C030-first-of-several-fields.yaml:75:9 C030 renamed: version 1: client.Order.orderId is the new name of id: the bytes are unchanged, but programs that use id no longer compile
#    |
# 75 |         orderId: { type: u32, example: 7, doc: "A value." }
#    |         ^^^^^^^ keep id, or allow it with --allow-source and release a new major version of the package
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  Place:
    doc: A place.
    struct:
      x: { type: u8, example: 1, doc: "A value." }
      y: { type: u8, example: 1, doc: "A value." }
  Payment:
    doc: A payment.
    union: u8
    cases:
      Card:
        tag: 1
        doc: By card.
        fields:
          number: { type: u32, example: 7, doc: "A value." }
          place: { type: Place, doc: "A value." }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        id: { type: u32, example: 7, doc: "A value." }
        payment: { type: Payment, doc: "A value." }
        count: { type: u8, example: 7, doc: "A value." }
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  Place:
    doc: A place.
    struct:
      across: { type: u8, example: 1, doc: "A value." }
      y: { type: u8, example: 1, doc: "A value." }
  Payment:
    doc: A payment.
    union: u8
    cases:
      Card:
        tag: 1
        doc: By card.
        fields:
          card: { type: u32, example: 7, doc: "A value." }
          place: { type: Place, doc: "A value." }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        orderId: { type: u32, example: 7, doc: "A value." }
        payment: { type: Payment, doc: "A value." }
        count: { type: u8, example: 7, doc: "A value." }
