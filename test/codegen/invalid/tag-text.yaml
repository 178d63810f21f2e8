# tag-text.yaml:35:18 U001 duplicate tag: tag "PING" is already used by Ping (line 34)
#    |
# 35 |     Pong: { tag: PING, doc: "I am here." }
#    |                  ^^^^ choose another text
#
# tag-text.yaml:36:18 U002 tag range: tag 3 is a number, and the tags of messages are texts here (string<u8>)
#    |
# 36 |     Push: { tag: 3, doc: "Here is something." }
#    |                  ^ write a text, such as PUSH
#
# tag-text.yaml:37:18 U003 reserved: tag "OLD" is reserved in family client: a removed definition had it
#    |
# 37 |     Pull: { tag: OLD, doc: "Give me something." }
#    |                  ^^^ choose another text
#
# tag-text.yaml:38:27 U002 tag range: tag 7 is a number, and the tags of messages are texts here (string<u8>)
#    |
# 38 | reserved: { client: [OLD, 7, "x-gone"] }
#    |                           ^ write a text, such as OLD

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: string<u8> }
types:
  State:
    union: u8
    cases: { On: { tag: 1, doc: "On." } }
    reserved: [2]
    doc: A state.
messages:
  client:
    Ping: { tag: PING, doc: "Are you there?", fields: { state: State } }
    Pong: { tag: PING, doc: "I am here." }
    Push: { tag: 3, doc: "Here is something." }
    Pull: { tag: OLD, doc: "Give me something." }
reserved: { client: [OLD, 7, "x-gone"] }
