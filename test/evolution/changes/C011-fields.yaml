# C011-fields.yaml:39:9 note C011 new field: version 2: field client.Order.note is new, and absent in older versions
#    |
# 39 |         note: { type: "string<u16>?", since: 2, example: hi, doc: "A word." }
#    |         ^^^^
#
# C011-fields.yaml:40:9 note C011 new field: version 2: field client.Order.count is new, and 1 in older versions
#    |
# 40 |         count: { type: u8, since: 2, default: 1, example: 2, doc: "How many." }
#    |         ^^^^^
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
        note: { type: "string<u16>?", since: 2, example: hi, doc: "A word." }
        count: { type: u8, since: 2, default: 1, example: 2, doc: "How many." }
