# missing-doc.yaml:19:5 S012 key: "Ping" lacks "doc"
#    |
# 19 |     Ping: { tag: 1 }
#    |     ^^^^ say what it is, in a sentence
#
# missing-doc.yaml:20:26 S010 shape: "doc" is empty
#    |
# 20 |     Pong: { tag: 1, doc: "" }
#    |                          ^^ a sentence or more, in Markdown; becomes a comment in generated code

protocol: bad
doc: A protocol.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame: { tag: u8 }
types: {}
messages:
  client:
    Ping: { tag: 1 }
    Pong: { tag: 1, doc: "" }
