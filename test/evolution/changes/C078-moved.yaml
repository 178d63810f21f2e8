# C078-moved.yaml:41:1 C078 strict: version 1: strict had since: 1 and now starts in a later version
#    |
# 41 | strict: { since: 2 }
#    | ^^^^^^ a replay would give calls other outcomes; write strict: { since: 1 }
protocol: shop
doc: A service.
versions:
  1: { status: frozen, packing: byte, doc: First. }
  2: { status: draft, packing: byte, doc: Second. }
frame: { version: u8, tag: u8 }
types:
  Id: { type: u32, example: 7, doc: A number. }
  User: { doc: A row., struct: { id: Id, shop: Id, badge: Id } }
tables:
  users:
    tag: 1
    row: User
    key: [id]
strict: { since: 1 }
systemTables: { since: 1 }
messages:
  command: { Join: { tag: 1, doc: Joins. } }
  result: { Joined: { tag: 1, doc: Yes. } }
flows:
  join: { ask: Join, answer: [Joined] }
---
protocol: shop
doc: A service.
versions:
  1: { status: frozen, packing: byte, doc: First. }
  2: { status: draft, packing: byte, doc: Second. }
frame: { version: u8, tag: u8 }
types:
  Id: { type: u32, example: 7, doc: A number. }
  User: { doc: A row., struct: { id: Id, shop: Id, badge: Id } }
tables:
  users:
    tag: 1
    row: User
    key: [id]
strict: { since: 2 }
systemTables: { since: 1 }
messages:
  command: { Join: { tag: 1, doc: Joins. } }
  result: { Joined: { tag: 1, doc: Yes. } }
flows:
  join: { ask: Join, answer: [Joined] }
