# tables.yaml:97:39 D002 table: Order has no field "idd"
#    |
# 97 |   orders: { tag: 1, row: Order, key: [idd], indexes: { byWeight: [weight], size: [id], byParent: [parent] } }
#    |                                       ^^^ did you mean "id"?
#
# tables.yaml:97:67 D003 key: "weight" is Weight, which cannot be part of a key
#    |
# 97 |   orders: { tag: 1, row: Order, key: [idd], indexes: { byWeight: [weight], size: [id], byParent: [parent] } }
#    |                                                                   ^^^^^^ use a string, bytes, uuid, integer, bool, or an enum that refuses unknown values
#
# tables.yaml:97:76 N002 reserved name: every table has a member "size"
#    |
# 97 |   orders: { tag: 1, row: Order, key: [idd], indexes: { byWeight: [weight], size: [id], byParent: [parent] } }
#    |                                                                            ^^^^ take a name such as byUser
#
# tables.yaml:98:19 U001 duplicate tag: tag 1 is already used by RowOfOrders (line 97)
#    |
# 98 |   sameTag: { tag: 1, row: Order, key: [parent, shop] }
#    |                   ^ 2 is free
#
# tables.yaml:98:40 D004 key: "parent" can be absent, so it cannot be part of a key
#    |
# 98 |   sameTag: { tag: 1, row: Order, key: [parent, shop] }
#    |                                        ^^^^^^ make the field required; only an index may have optional fields
#
# tables.yaml:98:48 D004 key: some versions lack "shop", and a key is the same in all versions
#    |
# 98 |   sameTag: { tag: 1, row: Order, key: [parent, shop] }
#    |                                                ^^^^ for another key add a new table, or use an index
#
# tables.yaml:99:19 U002 tag range: tag 300 does not fit u8
#    |
# 99 |   numbers: { tag: 300, row: Id, key: [id], since: 3 }
#    |                   ^^^ the greatest is 255
#
# tables.yaml:99:29 D002 table: Id is not a struct, so it has no fields for a key
#    |
# 99 |   numbers: { tag: 300, row: Id, key: [id], since: 3 }
#    |                             ^^ declare the row as a struct under types
#
# tables.yaml:99:51 V002 version: version 3 is not declared
#    |
# 99 |   numbers: { tag: 300, row: Id, key: [id], since: 3 }
#    |                                                   ^ versions are 1 to 2; declare it under versions
#
# tables.yaml:100:25 T002 type: there is no type "Ordre"
#     |
# 100 |   typos: { tag: 4, row: Ordre, key: [id] }
#     |                         ^^^^^ did you mean "Order"?
#
# tables.yaml:101:18 U003 reserved: tag 5 is reserved in family row: a removed definition had it
#     |
# 101 |   reused: { tag: 5, row: Order, key: [shop], since: 2 }
#     |                  ^ 2 is free
#
# tables.yaml:104:12 D005 timer: the key of a timer is a named type, and there is no type "u32"
#     |
# 104 |   builtIn: u32
#     |            ^^^ declare the key's type under types
#
# tables.yaml:105:17 D003 key: Weight cannot be the key of a timer
#     |
# 105 |   heavy: { key: Weight, doc: No float. }
#     |                 ^^^^^^ use a string, bytes, uuid, integer, bool, or an enum that refuses unknown values, or a struct of them
#
# tables.yaml:106:10 D003 key: "weight" is Weight, which cannot be part of a key
#     |
# 106 |   whole: Order
#     |          ^^^^^ use a string, bytes, uuid, integer, bool, or an enum that refuses unknown values
#
# tables.yaml:106:10 D004 key: "parent" can be absent, so it cannot be part of a key
#     |
# 106 |   whole: Order
#     |          ^^^^^ make the field required
#
# tables.yaml:106:10 D004 key: some versions lack "shop", and a key is the same in all versions
#     |
# 106 |   whole: Order
#     |          ^^^^^ for another key add a new type and a new timer with since, and write removed on this timer
protocol: bad
doc: A service.
versions:
  1: { status: frozen, packing: byte, doc: First. }
  2: { status: draft, packing: byte, doc: Second. }
frame: { version: u8, tag: u8 }
types:
  Id: { type: u32, example: 7, doc: A number. }
  Weight: { type: f64, example: 1.5, doc: Kilograms. }
  Order:
    doc: A row.
    struct:
      id: Id
      weight: Weight
      parent: Id?
      shop: { type: Id, since: 2, default: 0 }
tables:
  orders: { tag: 1, row: Order, key: [idd], indexes: { byWeight: [weight], size: [id], byParent: [parent] } }
  sameTag: { tag: 1, row: Order, key: [parent, shop] }
  numbers: { tag: 300, row: Id, key: [id], since: 3 }
  typos: { tag: 4, row: Ordre, key: [id] }
  reused: { tag: 5, row: Order, key: [shop], since: 2 }
reserved: { row: [5] }
timers:
  builtIn: u32
  heavy: { key: Weight, doc: No float. }
  whole: Order
messages:
  client: { Ping: { tag: 1, doc: Are you there? } }
