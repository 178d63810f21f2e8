protocol: better
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { version: u8, tag: u8 }
types:
  SessionId: { type: u32, example: 7, doc: "The id of the session." }
  Id: { type: u32, example: 7, doc: "Ids." }
messages:
  client:
    KeepAlive: { tag: 1, doc: "Keep alive.", fields: { id: Id, sessionId: { type: SessionId, doc: "That of the client." } } }
    Ping: { tag: 2, doc: "Are you there?", fields: { nextIds: { type: "list<u8, Id>", doc: "Next ids." } } }
# ---
# doc-says-nothing.yaml:7:44 warning L011 doc: this doc only repeats the name "SessionId"
#   |
# 7 |   SessionId: { type: u32, example: 7, doc: "The id of the session." }
#   |                                            ^^^^^^^^^^^^^^^^^^^^^^^^ describe its purpose, the meaning of its values, or their source
#
# doc-says-nothing.yaml:11:31 warning L011 doc: this doc only repeats the name "KeepAlive"
#    |
# 11 |     KeepAlive: { tag: 1, doc: "Keep alive.", fields: { id: Id, sessionId: { type: SessionId, doc: "That of the client." } } }
#    |                               ^^^^^^^^^^^^^ describe its purpose, the meaning of its values, or their source
#
# doc-says-nothing.yaml:12:92 warning L011 doc: this doc only repeats the name "nextIds"
#    |
# 12 |     Ping: { tag: 2, doc: "Are you there?", fields: { nextIds: { type: "list<u8, Id>", doc: "Next ids." } } }
#    |                                                                                            ^^^^^^^^^^^ describe its purpose, the meaning of its values, or their source
