# C030-kept-padding.yaml:29:46 C030 renamed: version 1: Item.gap is now part of the message: the bytes are unchanged, but its type changes
#    |
# 29 |   Item: { doc: "A row.", struct: { id: Cell, gap: { type: align<4>, padding: keep, doc: "A gap." } } }
#    |                                              ^^^ put it back, or allow it with --allow-source
#
# C030-kept-padding.yaml:32:5 C052 lock: version 1: example client.Order changed, and is a test vector
#    |
# 32 |     Order: { tag: -1, doc: "Order things.", fields: { revision: Cell, item: Item } }
#    |     ^^^^^ put it back, and add the new one under examples; or allow it with --allow C052 --because TEXT
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame: { version: u8, tag: i8 }
types:
  Cell: { type: u8, example: 1, doc: "A number." }
  Item: { doc: "A row.", struct: { id: Cell, gap: { type: align<4>, doc: "A gap." } } }
messages:
  client:
    Order: { tag: -1, doc: "Order things.", fields: { revision: Cell, item: Item } }
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame: { version: u8, tag: i8 }
types:
  Cell: { type: u8, example: 1, doc: "A number." }
  Item: { doc: "A row.", struct: { id: Cell, gap: { type: align<4>, padding: keep, doc: "A gap." } } }
messages:
  client:
    Order: { tag: -1, doc: "Order things.", fields: { revision: Cell, item: Item } }
