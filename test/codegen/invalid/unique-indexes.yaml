# unique-indexes.yaml:46:33 D006 unique: since says in which versions an index is unique, and this one is not unique
#    |
# 46 |       plain: { fields: [badge], since: 2 }
#    |                                 ^^^^^ add unique: true, or remove since; an index is not stored, so every version has it
#
# unique-indexes.yaml:47:28 D006 unique: version 1 lacks "badge", so all its rows have the same value there
#    |
# 47 |       tooEarly: { fields: [badge], unique: true }
#    |                            ^^^^^ write since: 2 on the index, or make the field optional
#
# unique-indexes.yaml:48:27 D006 unique: version 2 lacks "desk", so all its rows have the same value there
#    |
# 48 |       tooLong: { fields: [desk], unique: true }
#    |                           ^^^^ write removed: 2 on the index, or make the field optional
#
# unique-indexes.yaml:49:24 D002 table: User has no field "bagde"
#    |
# 49 |       typo: { fields: [bagde], unique: true }
#    |                        ^^^^^ did you mean "badge"?
#
# unique-indexes.yaml:50:58 V002 version: version 3 is not declared
#    |
# 50 |       undeclared: { fields: [card], unique: true, since: 3 }
#    |                                                          ^ versions are 1 to 2; declare it under versions
protocol: bad
doc: A service.
versions:
  1: { status: frozen, packing: byte, doc: First. }
  2: { status: draft, packing: byte, doc: Second. }
frame: { version: u8, tag: u8 }
types:
  Id: { type: u32, example: 7, doc: A number. }
  User:
    doc: A row.
    struct:
      id: Id
      desk: { type: Id, removed: 2, default: 0 }
      badge: { type: Id, since: 2, default: 0 }
      card: { type: Id?, since: 2 }
tables:
  users:
    tag: 1
    row: User
    key: [id]
    indexes:
      plain: { fields: [badge], since: 2 }
      tooEarly: { fields: [badge], unique: true }
      tooLong: { fields: [desk], unique: true }
      typo: { fields: [bagde], unique: true }
      undeclared: { fields: [card], unique: true, since: 3 }
      fromSecond: { fields: [badge], unique: true, since: 2 }
      untilSecond: { fields: [desk], unique: true, removed: 2 }
      optional: { fields: [card], unique: true }
messages:
  client: { Ping: { tag: 1, doc: Are you there? } }
