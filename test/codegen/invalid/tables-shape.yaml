# tables-shape.yaml:32:3 S012 key: "orders" lacks "tag"
#    |
# 32 |   orders: { row: Order, key: id, index: { byUser: [user] } }
#    |   ^^^^^^ identifies the table in snapshots
#
# tables-shape.yaml:32:30 S010 shape: "key" must be a list, not the text "id"
#    |
# 32 |   orders: { row: Order, key: id, index: { byUser: [user] } }
#    |                              ^^ fields of a row, in the order in which they sort
#
# tables-shape.yaml:32:34 S011 key: unknown key "index"
#    |
# 32 |   orders: { row: Order, key: id, index: { byUser: [user] } }
#    |                                  ^^^^^ did you mean "indexes"?
#
# tables-shape.yaml:34:3 S012 key: "ends" lacks "key"
#    |
# 34 |   ends: { doc: No key. }
#    |   ^^^^ name of the type whose values tell timers of this kind apart
#
# tables-shape.yaml:35:11 S010 shape: "starts" must be a text or a mapping, not a list
#    |
# 35 |   starts: [Seat]
#    |           ^^^^^^ the name of the type of a timer's key, or a mapping with key, since, removed and doc
protocol: bad
doc: A service.
versions:
  1: { status: frozen, packing: byte, doc: First. }
  2: { status: draft, packing: byte, doc: Second. }
frame: { version: u8, tag: u8 }
tables:
  orders: { row: Order, key: id, index: { byUser: [user] } }
timers:
  ends: { doc: No key. }
  starts: [Seat]
messages:
  client: { Ping: { tag: 1, doc: Are you there? } }
