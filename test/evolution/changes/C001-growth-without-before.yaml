# C001-growth-without-before.yaml:21:56 C001 wire: version 1: client.Order.count was u8 and is u16
#    |
# 21 |   client: { Order: { tag: 1, doc: An order., fields: { count: { type: u16, example: 1, doc: How many. } } } }
#    |                                                        ^^^^^ keep the old form with before: { 2: { type: u8 } }
protocol: shop
doc: A protocol.
versions:
  1: { status: frozen, packing: byte, doc: First. }
  2: { status: draft, packing: byte, doc: Second. }
frame: { version: u8, tag: u8 }
messages:
  client: { Order: { tag: 1, doc: An order., fields: { count: { type: u8, example: 1, doc: How many. } } } }
---
protocol: shop
doc: A protocol.
versions:
  1: { status: frozen, packing: byte, doc: First. }
  2: { status: draft, packing: byte, doc: Second. }
frame: { version: u8, tag: u8 }
messages:
  client: { Order: { tag: 1, doc: An order., fields: { count: { type: u16, example: 1, doc: How many. } } } }
