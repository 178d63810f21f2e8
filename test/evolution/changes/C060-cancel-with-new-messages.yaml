# C060-cancel-with-new-messages.yaml:44:5 note C013 new member: version 1: message client.Stop (tag 2) is new; older peers refuse it
#    |
# 44 |     Stop: { tag: 2, doc: "A message." }
#    |     ^^^^
#
# C060-cancel-with-new-messages.yaml:47:5 note C013 new member: version 1: message server.Stopped (tag 2) is new; older peers refuse it
#    |
# 47 |     Stopped: { tag: 2, doc: "A message." }
#    |     ^^^^^^^
#
# C060-cancel-with-new-messages.yaml:50:3 note C060 flow: version 1: flow order had no cancel and has cancel: Stop and Stopped
#    |
# 50 |   order: { ask: Order, answer: [Done], match: id }
#    |   ^^^^^ deploy the servers first, because older ones refuse the request
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame:
  header: { length: length<u16>, id: Id, kind: tag<u8> }
types:
  Id: { type: u8, example: 7, doc: "A number." }
  Flag: { type: bool, doc: "Yes or no." }
messages:
  client:
    Order: { tag: 1, doc: "Orders." }
  server:
    Done: { tag: 1, doc: "Done.", fields: { index: Id, a: Flag, b: Flag } }
flows:
  order: { ask: Order, answer: [Done], match: id }
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame:
  header: { length: length<u16>, id: Id, kind: tag<u8> }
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
calls: { cancel: { ask: Stop, answer: Stopped } }
flows:
  order: { ask: Order, answer: [Done], match: id }
