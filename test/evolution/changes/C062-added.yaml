# C062-added.yaml:40:10 C062 versions: version 1: calls.versions was absent and is Hello and Versions
#    |
# 40 | calls: { versions: { ask: Hello, answer: Versions } }
#    |          ^^^^^^^^ remove calls.versions; servers of a frozen version would not answer it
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
    Hello: { tag: 2, doc: "A message." }
  server:
    Done: { tag: 1, doc: "Done.", fields: { index: Id, a: Flag, b: Flag } }
    Versions: { tag: 2, doc: "A message.", fields: { oldest: Id, newest: Id } }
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
    Hello: { tag: 2, doc: "A message." }
  server:
    Done: { tag: 1, doc: "Done.", fields: { index: Id, a: Flag, b: Flag } }
    Versions: { tag: 2, doc: "A message.", fields: { oldest: Id, newest: Id } }
calls: { versions: { ask: Hello, answer: Versions } }
flows:
  order: { ask: Order, answer: [Done], match: id }
