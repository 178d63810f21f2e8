# C001-growth-with-before-is-fine.yaml:26:46 note C020 deleted: version 2: client.Order.count is deleted
#    |
# 26 | …ent: { Order: { tag: 1, doc: An order., fields: { amount: { type: u16?, before: { 2: {…
#    |                                          ^^^^^^
#
# C001-growth-with-before-is-fine.yaml:26:56 note C011 new field: version 2: field client.Order.amount is new, and absent in older versions
#    |
# 26 | …er: { tag: 1, doc: An order., fields: { amount: { type: u16?, before: { 2: { name: cou…
#    |                                          ^^^^^^
protocol: shop
doc: A protocol.
versions:
  1: { status: frozen, packing: byte, doc: First. }
  2: { status: draft, packing: byte, doc: Second. }
frame: { version: u8, tag: u8 }
messages:
  client: { Order: { tag: 1, doc: An order., fields: { count: { type: u8, range: 1..9, example: 1, doc: How many. } } } }
---
protocol: shop
doc: A protocol.
versions:
  1: { status: frozen, packing: byte, doc: First. }
  2: { status: draft, packing: byte, doc: Second. }
frame: { version: u8, tag: u8 }
messages:
  client: { Order: { tag: 1, doc: An order., fields: { amount: { type: u16?, before: { 2: { name: count, type: u8, range: 1..9 } }, example: 1, doc: How many. } } } }
