# name-reserved.yaml:32:3 N002 reserved name: Record is a type that generated code needs
#    |
# 32 |   Record: { type: u32, example: 7, doc: "A number." }
#    |   ^^^^^^ take another name
#
# name-reserved.yaml:34:3 N002 reserved name: "delete" is a reserved word
#    |
# 34 |   delete:
#    |   ^^^^^^ take another name
#
# name-reserved.yaml:38:17 N002 reserved name: a field of a message cannot be called "type": that is where generated code keeps its name
#    |
# 38 |       fields: { type: Record, class: Record, then: Record }
#    |                 ^^^^ say which type: kind, reason, contentType, ...
#
# name-reserved.yaml:38:31 N002 reserved name: "class" is a reserved word
#    |
# 38 |       fields: { type: Record, class: Record, then: Record }
#    |                               ^^^^^ take another name
#
# name-reserved.yaml:38:46 N002 reserved name: every object of JavaScript has a "then", or is treated in a special way when it has one
#    |
# 38 |       fields: { type: Record, class: Record, then: Record }
#    |                                              ^^^^ take another name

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
