# type-message-alone.yaml:18:35 T004 message type: family client has no message that can be nested here: only those without message<L> can
#    |
# 18 |         items: { type: "list<u16, message<u32>>", doc: "Messages." }
#    |                                   ^^^^^^^^^^^^ add such a message, or use bytes<u32>

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8 }
types: {}
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        items: { type: "list<u16, message<u32>>", doc: "Messages." }
