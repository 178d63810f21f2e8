# tag-reserved.yaml:34:24 R002 range: the range 9..8 is empty
#    |
# 34 |     reserved: [1, Off, 9..8]
#    |                        ^^^^ write 8..9
#
# tag-reserved.yaml:36:18 U003 reserved: tag 1 is reserved in State: a removed definition had it
#    |
# 36 |       On: { tag: 1, doc: "On." }
#    |                  ^ 3 is free
#
# tag-reserved.yaml:37:7 U003 reserved: the name Off is reserved in State
#    |
# 37 |       Off: { tag: 2, doc: "Off." }
#    |       ^^^ choose another name
#
# tag-reserved.yaml:41:18 U003 reserved: tag 15 is reserved in family client: a removed definition had it
#    |
# 41 |     Ping: { tag: 15, doc: "Are you there?", fields: { state: State } }
#    |                  ^^ 1 is free
#
# tag-reserved.yaml:42:31 U003 reserved: there is no family "clinet"
#    |
# 42 | reserved: { client: [10..19], clinet: [1] }
#    |                               ^^^^^^ did you mean "client"?

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8 }
types:
  State:
    enum: u8
    reserved: [1, Off, 9..8]
    values:
      On: { tag: 1, doc: "On." }
      Off: { tag: 2, doc: "Off." }
    doc: A state.
messages:
  client:
    Ping: { tag: 15, doc: "Are you there?", fields: { state: State } }
reserved: { client: [10..19], clinet: [1] }
