protocol: better
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { version: u8, tag: u8 }
types:
  Millis: { type: u32, unit: ms, example: 5, doc: "How long something takes." }
  Timestamp: { type: i53, example: 5, doc: "Since the epoch." }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        sentAt: Timestamp
        waitTime: Millis
        retryDelay: { type: Millis?, doc: "What to wait." }
        payloadBytes: { type: u32, example: 5, doc: "How long it is." }
        timeout: { type: u16, example: 5, doc: "When to give up." }
        format: { type: u16, example: 5, doc: "A number." }
        isLifetime: { type: bool, doc: "Whether it is." }
# ---
# unit.yaml:8:3 warning L012 unit: "Timestamp" looks like a time or a size, but has no unit
#   |
# 8 |   Timestamp: { type: i53, example: 5, doc: "Since the epoch." }
#   |   ^^^^^^^^^ add a unit, such as unit: ms or unit: bytes
#
# unit.yaml:18:9 warning L012 unit: "payloadBytes" looks like a time or a size, but has no unit
#    |
# 18 |         payloadBytes: { type: u32, example: 5, doc: "How long it is." }
#    |         ^^^^^^^^^^^^ add a unit, such as unit: ms or unit: bytes
#
# unit.yaml:19:9 warning L012 unit: "timeout" looks like a time or a size, but has no unit
#    |
# 19 |         timeout: { type: u16, example: 5, doc: "When to give up." }
#    |         ^^^^^^^ add a unit, such as unit: ms or unit: bytes
