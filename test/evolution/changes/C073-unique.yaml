# C073-unique.yaml:48:7 C073 unique: version 1: index users.byShop now keeps [shop] unique
#    |
# 48 |       byShop: { fields: [shop], unique: true }
#    |       ^^^^^^ a replay would refuse rows that were stored; write since: 2
#
# C073-unique.yaml:49:7 C073 unique: version 1: index users.byBadge no longer keeps [badge] unique
#    |
# 49 |       byBadge: [badge]
#    |       ^^^^^^^ a replay would store rows that were refused; put it back, and write removed: 2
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
    indexes:
      byShop: [shop]
      byBadge: { fields: [badge], unique: true }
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
    indexes:
      byShop: { fields: [shop], unique: true }
      byBadge: [badge]
messages:
  command: { Join: { tag: 1, doc: Joins. } }
  result: { Joined: { tag: 1, doc: Yes. } }
flows:
  join: { ask: Join, answer: [Joined] }
