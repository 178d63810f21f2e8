# C013-unlisted-messages.yaml:28:5 warning C013 new member: version 1: message client.Unlisted (tag unlisted) is new, and peers of a frozen version do not know it
#    |
# 28 |     Unlisted: { unknown: keep, doc: "Any other." }
#    |     ^^^^^^^^ add a new version, with status: draft, and write its number as since
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame: { version: u8, tag: i8 }
types:
  Cell: { type: u8, example: 1, doc: "A number." }
  Item: { type: string<u8>, example: a, doc: "A name." }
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
  Item: { type: string<u8>, example: a, doc: "A name." }
messages:
  client:
    Order: { tag: -1, doc: "Order things.", fields: { revision: Cell, item: Item } }
    Unlisted: { unknown: keep, doc: "Any other." }
