# inline.yaml:39:39 N003 name case: Move has the field "x" (line 39) already, which is in another place of the schema
#    |
# 39 |   Point: { doc: "A place.", struct: { x: { type: u8, example: 1, doc: "Across." }, type: { type: u8, example: 1, doc: "Which." } } }
#    |                                       ^ rename one of them
#
# inline.yaml:39:84 N002 reserved name: a field of a message cannot be called "type": that is where generated code keeps its name
#    |
# 39 |   Point: { doc: "A place.", struct: { x: { type: u8, example: 1, doc: "Across." }, type: { type: u8, example: 1, doc: "Which." } } }
#    |                                                                                    ^^^^ use a more specific name: kind, reason, contentType, ...
#
# inline.yaml:47:21 P006 inline: Id has no fields that could take the place of "id"
#    |
# 47 |         id: { type: Id, inline: true }
#    |                     ^^ inline is for a struct, or for sized<L, T> with a struct
#
# inline.yaml:50:9 P006 inline: "from" is inlined, so it cannot be absent as a whole
#    |
# 50 |         from: { type: Point?, inline: true }
#    |         ^^^^ leave the ? out
#
# inline.yaml:51:42 P006 inline: "to" is inlined, so its fields must be the same in every frame of a message
#    |
# 51 |         to: { type: Point, inline: true, when: flag, example: { x: 1, type: 1 } }
#    |                                          ^^^^ only the tag of the header can decide on them, where each message has one tag; or leave inline out
#
# inline.yaml:51:54 P006 inline: "to" is inlined, so example belongs to the fields of the struct
#    |
# 51 |         to: { type: Point, inline: true, when: flag, example: { x: 1, type: 1 } }
#    |                                                      ^^^^^^^ write it there
#
# inline.yaml:52:9 N003 name case: Move has the field "x" (line 39) already, which is in another place of the schema
#    |
# 52 |         x: { type: u8, example: 1, doc: "Across." }
#    |         ^ rename one of them
protocol: bad
doc: A protocol.
frame: { tag: u8 }
types:
  Point: { doc: "A place.", struct: { x: { type: u8, example: 1, doc: "Across." }, type: { type: u8, example: 1, doc: "Which." } } }
  Id: { type: u8, example: 1, doc: "A number." }
messages:
  client:
    Move:
      tag: 1
      doc: Moves something.
      fields:
        id: { type: Id, inline: true }
        flag: { type: bit, doc: "A flag." }
        rest: { type: u7, value: 0, doc: "Nothing." }
        from: { type: Point?, inline: true }
        to: { type: Point, inline: true, when: flag, example: { x: 1, type: 1 } }
        x: { type: u8, example: 1, doc: "Across." }
