# C060-promises.yaml:56:3 C060 flow: version 1: flow order had last: { when: a } and has last: { when: b }
#    |
# 56 |   order: { ask: Order, more: [Item], end: [Item], answer: [Done], last: { when: b }, match: id, counter: index }
#    |   ^^^^^ put it back, and add a new flow with a new request; peers rely on how a call goes on and ends
#
# C060-promises.yaml:56:3 C060 flow: version 1: flow order had more: [Commit, Item] and has more: [Item]
#    |
# 56 |   order: { ask: Order, more: [Item], end: [Item], answer: [Done], last: { when: b }, match: id, counter: index }
#    |   ^^^^^ put it back, and add a new flow with a new request; peers rely on how a call goes on and ends
#
# C060-promises.yaml:56:3 C060 flow: version 1: flow order had end: [Commit] and has end: [Item]
#    |
# 56 |   order: { ask: Order, more: [Item], end: [Item], answer: [Done], last: { when: b }, match: id, counter: index }
#    |   ^^^^^ put it back, and add a new flow with a new request; peers rely on how a call goes on and ends
#
# C060-promises.yaml:56:3 C060 flow: version 1: flow order had no counter and has counter: index
#    |
# 56 |   order: { ask: Order, more: [Item], end: [Item], answer: [Done], last: { when: b }, match: id, counter: index }
#    |   ^^^^^ put it back, and add a new flow with a new request; peers rely on how a call goes on and ends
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
  order: { ask: Order, more: [Item, Commit], end: [Commit], answer: [Done], last: { when: a }, match: id }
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
  order: { ask: Order, more: [Item], end: [Item], answer: [Done], last: { when: b }, match: id, counter: index }
