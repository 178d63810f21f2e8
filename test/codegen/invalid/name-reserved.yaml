# name-reserved.yaml:27:3 N002 reserved name: Record is a type that generated code needs
#    |
# 27 |   Record: { type: u32, example: 7, doc: "A number." }
#    |   ^^^^^^ choose another name
#
# name-reserved.yaml:29:3 N002 reserved name: "delete" is a reserved word
#    |
# 29 |   delete:
#    |   ^^^^^^ choose another name
#
# name-reserved.yaml:33:17 N002 reserved name: a field of a message cannot be called "type": that is where generated code keeps its name
#    |
# 33 |       fields: { type: Record, class: Record, then: Record }
#    |                 ^^^^ use a more specific name: kind, reason, contentType, ...
#
# name-reserved.yaml:33:46 N002 reserved name: every object of JavaScript has a "then", or is treated in a special way when it has one
#    |
# 33 |       fields: { type: Record, class: Record, then: Record }
#    |                                              ^^^^ choose another name

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8 }
types:
  Record: { type: u32, example: 7, doc: "A number." }
messages:
  delete:
    Ping:
      tag: 1
      doc: Are you there?
      fields: { type: Record, class: Record, then: Record }
