# strict-early.yaml:20:1 D013 strict: strict starts in version 1, before the system tables
#    |
# 20 | strict: { since: 1 }
#    | ^^^^^^ write strict: { since: 2 }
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
systemTables: { since: 2 }
strict: { since: 1 }
messages:
  command: { Join: { tag: 1, doc: Joins. } }
  result: { Joined: { tag: 1, doc: Yes. } }
flows:
  join: { ask: Join, answer: [Joined] }
