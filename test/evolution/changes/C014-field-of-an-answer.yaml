# C014-field-of-an-answer.yaml:77:7 C014 field of an answer: version 2: field Price.discount is removed, and a value in it fails the call order of version 2 after its handler has run
#    |
# 77 |       discount: { type: N?, removed: 2 }
#    |       ^^^^^^^^ add ignorable: true if newer clients can do without it; otherwise add ignorable: false, and let handlers check the version
#
# C014-field-of-an-answer.yaml:78:7 note C020 deleted: version 2: Price.fee is no longer in this version
#    |
# 78 |       fee: { type: N?, removed: 2, ignorable: true }
#    |       ^^^
#
# C014-field-of-an-answer.yaml:79:7 C014 field of an answer: version 2: field Price.tax is new, and a value in it fails the call order of version 1 after its handler has run
#    |
# 79 |       tax: { type: N, since: 2, default: 0 }
#    |       ^^^ add ignorable: true if older clients can do without it; otherwise add ignorable: false, and let handlers check the version
#
# C014-field-of-an-answer.yaml:80:7 note C011 new field: version 2: field Price.currency is new, and absent in older versions
#    |
# 80 |       currency: { type: N?, since: 2, ignorable: false }
#    |       ^^^^^^^^
#
# C014-field-of-an-answer.yaml:88:9 note C011 new field: version 2: field client.Order.count is new, and absent in older versions
#    |
# 88 |         count: { type: N?, since: 2 }
#    |         ^^^^^
#
# C014-field-of-an-answer.yaml:96:9 C014 field of an answer: version 2: field Taken.days is new, and a value in it fails the call order of version 1 after its handler has run
#    |
# 96 |         days: { type: N?, since: 2 }
#    |         ^^^^ add ignorable: true if older clients can do without it; otherwise add ignorable: false, and let handlers check the version
#
# C014-field-of-an-answer.yaml:97:9 note C011 new field: version 2: field server.Taken.stock is new, and absent in older versions
#    |
# 97 |         stock: { type: N?, since: 2, ignorable: true }
#    |         ^^^^^
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame: { version: u8, tag: u8 }
types:
  N: { type: u8, example: 1, doc: "A number." }
  Price:
    doc: What an item costs.
    struct:
      cents: N
      discount: N?
      fee: N?
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        id: N
  server:
    Taken:
      tag: 1
      doc: The order stands.
      fields:
        id: N
        price: Price
flows:
  order: { ask: Order, answer: [Taken], match: id }
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  N: { type: u8, example: 1, doc: "A number." }
  Price:
    doc: What an item costs.
    struct:
      cents: N
      discount: { type: N?, removed: 2 }
      fee: { type: N?, removed: 2, ignorable: true }
      tax: { type: N, since: 2, default: 0 }
      currency: { type: N?, since: 2, ignorable: false }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        id: N
        count: { type: N?, since: 2 }
  server:
    Taken:
      tag: 1
      doc: The order stands.
      fields:
        id: N
        price: Price
        days: { type: N?, since: 2 }
        stock: { type: N?, since: 2, ignorable: true }
flows:
  order: { ask: Order, answer: [Taken], match: id }
