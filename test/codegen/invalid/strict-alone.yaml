# strict-alone.yaml:19:1 D013 strict: strict needs systemTables
#    |
# 19 | strict: { since: 1 }
#    | ^^^^^^ add systemTables: { since: 1 }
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
messages:
  command: { Join: { tag: 1, doc: Joins. } }
  result: { Joined: { tag: 1, doc: Yes. } }
flows:
  join: { ask: Join, answer: [Joined] }
