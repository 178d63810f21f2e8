# C060-order-and-quiet-is-fine.yaml:25:6 note C061 prose: the schema changed in its docs, units, deprecations, examples or limits only
#    |
# 25 | doc: A shop.
#    |      ^^^^^^^
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame:
  header: { length: length<u16>, version: version<u8>, id: Id, kind: tag<u8> }
types:
  Id: { type: u8, example: 7, doc: "A number." }
  Flag: { type: bool, doc: "Yes or no." }
messages:
  client:
    Order: { tag: 1, doc: "Orders." }
    Item: { tag: 2, doc: "A message.", fields: { index: Id } }
    Commit: { tag: 3, doc: "A message.", fields: { index: Id } }
  server:
    Done: { tag: 1, doc: "Done.", fields: { index: Id, a: Flag, b: Flag } }
flows:
  order: { ask: Order, more: [Item, Commit], end: [Commit], answer: [Done], last: { when: a } }
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame:
  header: { length: length<u16>, version: version<u8>, id: Id, kind: tag<u8> }
types:
  Id: { type: u8, example: 7, doc: "A number." }
  Flag: { type: bool, doc: "Yes or no." }
messages:
  client:
    Order: { tag: 1, doc: "Orders." }
    Item: { tag: 2, doc: "A message.", fields: { index: Id } }
    Commit: { tag: 3, doc: "A message.", fields: { index: Id } }
  server:
    Done: { tag: 1, doc: "Done.", fields: { index: Id, a: Flag, b: Flag } }
flows:
  order: { ask: Order, more: [Item, Commit], end: [Commit], answer: [Done], last: { when: a }, inOrder: true, quiet: true }
