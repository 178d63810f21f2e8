# C060-cancel-removed.yaml:49:3 C060 flow: version 1: flow order had cancel: Stop and Stopped and has no cancel
#    |
# 49 |   order: { ask: Order, answer: [Done], match: id }
#    |   ^^^^^ put it back; peers rely on it
#
# C060-cancel-removed.yaml:49:3 C060 flow: version 1: flow order had failure: Failed and has no failure
#    |
# 49 |   order: { ask: Order, answer: [Done], match: id }
#    |   ^^^^^ put it back; peers rely on it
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
    Stop: { tag: 2, doc: "A message." }
  server:
    Done: { tag: 1, doc: "Done.", fields: { index: Id, a: Flag, b: Flag } }
    Stopped: { tag: 2, doc: "A message." }
    Failed: { tag: 3, doc: "A message." }
calls: { cancel: { ask: Stop, answer: Stopped }, failure: Failed }
flows:
  order: { ask: Order, answer: [Done], match: id }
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
    Stop: { tag: 2, doc: "A message." }
  server:
    Done: { tag: 1, doc: "Done.", fields: { index: Id, a: Flag, b: Flag } }
    Stopped: { tag: 2, doc: "A message." }
    Failed: { tag: 3, doc: "A message." }
flows:
  order: { ask: Order, answer: [Done], match: id }
