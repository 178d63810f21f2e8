# functions.yaml:20:23 P005 function: the schema names no module for the function "name"
#    |
# 20 |         name: { type: function<name>, example: a, doc: "A name." }
#    |                       ^^^^^^^^^^^^^^ name its module at the root of the schema: functions: ./functions.ts
#
# functions.yaml:21:23 P005 function: the schema names no module for the function "crc23"
#    |
# 21 |         sum: { type: "check<u32, crc23>", doc: "A checksum." }
#    |                       ^^^^^^^^^^^^^^^^^ did you mean "crc32"?
protocol: bad
doc: A protocol.
frame: { tag: u8 }
types: {}
messages:
  client:
    Query:
      tag: 1
      doc: Asks for a name.
      fields:
        name: { type: function<name>, example: a, doc: "A name." }
        sum: { type: "check<u32, crc23>", doc: "A checksum." }
        fine: { type: "check<u32, crc32>", doc: "A checksum that generated code has." }
