# type-unknown.yaml:49:13 T002 type: there is no type "SessionID"
#    |
# 49 |         id: SessionID
#    |             ^^^^^^^^^ did you mean "SessionId"?
#
# type-unknown.yaml:50:9 L002 missing doc: "list" has no doc, only the type list<u16, SesionId>
#    |
# 50 |         list: "list<u16, SesionId>"
#    |         ^^^^ add a doc, or give the type a name that has one
#
# type-unknown.yaml:50:26 T002 type: there is no type "SesionId"
#    |
# 50 |         list: "list<u16, SesionId>"
#    |                          ^^^^^^^^ did you mean "SessionId"?
#
# type-unknown.yaml:51:15 T002 type: Ping is a message, not a type
#    |
# 51 |         ping: Ping
#    |               ^^^^ give what both share a name under types, or hold any message with message<u32>
#
# type-unknown.yaml:52:17 T002 type: there is no type "int64"
#    |
# 52 |         number: int64
#    |                 ^^^^^ write i64
#
# type-unknown.yaml:53:23 T002 type: there is no type "text"
#    |
# 53 |         text: { type: text, doc: "A text." }
#    |                       ^^^^ write string<u16>
#
# type-unknown.yaml:54:16 T002 type: there is no type "Zebra"
#    |
# 54 |         zebra: Zebra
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
