# type-unknown.yaml:44:13 T002 type: there is no type "SessionID"
#    |
# 44 |         id: SessionID
#    |             ^^^^^^^^^ did you mean "SessionId"?
#
# type-unknown.yaml:45:26 T002 type: there is no type "SesionId"
#    |
# 45 |         list: "list<u16, SesionId>"
#    |                          ^^^^^^^^ did you mean "SessionId"?
#
# type-unknown.yaml:46:15 T002 type: Ping is a message, not a type
#    |
# 46 |         ping: Ping
#    |               ^^^^ give what both share a name under types, or hold any message with message<u32>
#
# type-unknown.yaml:47:17 T002 type: there is no type "int64"
#    |
# 47 |         number: int64
#    |                 ^^^^^ write i64
#
# type-unknown.yaml:48:23 T002 type: there is no type "text"
#    |
# 48 |         text: { type: text, doc: "A text." }
#    |                       ^^^^ write string<u16>
#
# type-unknown.yaml:49:16 T002 type: there is no type "Zebra"
#    |
# 49 |         zebra: Zebra
#    |                ^^^^^ declare it under types

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8 }
types:
  SessionId: { type: u32, example: 7, doc: "A number." }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        id: SessionID
        list: "list<u16, SesionId>"
        ping: Ping
        number: int64
        text: { type: text, doc: "A text." }
        zebra: Zebra
        own: SessionId
