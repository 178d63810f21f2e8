# C073-other-name-and-order-is-fine.yaml:46:5 note C071 index: versions 1 and 2: index users.byShop is deleted
#    |
# 46 |     indexes:
#    |     ^^^^^^^
#
# C073-other-name-and-order-is-fine.yaml:47:7 note C071 index: versions 1 and 2: index users.byBadge is new
#    |
# 47 |       byBadge: { fields: [badge, shop], unique: true }
#    |       ^^^^^^^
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
      byShop: { fields: [shop, badge], unique: true }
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
      byBadge: { fields: [badge, shop], unique: true }
messages:
  command: { Join: { tag: 1, doc: Joins. } }
  result: { Joined: { tag: 1, doc: Yes. } }
flows:
  join: { ask: Join, answer: [Joined] }
