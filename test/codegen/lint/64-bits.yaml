protocol: better
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { version: u8, tag: u8 }
types:
  Counter: { type: u64, range: ..1000000, example: 3, doc: "How often." }
  Moment: { type: i64, as: instant, unit: ms, example: 3, doc: "Since the epoch." }
  Precise: { type: i64, as: instant, unit: ns, example: 3, doc: "Since the epoch." }
  Opaque: { type: u64, example: 3, doc: "All 64 bits." }
messages:
  client:
    Ping: { tag: 1, doc: "Are you there?", fields: { a: Counter, b: Moment, c: Precise, d: Opaque } }
# ---
# 64-bits.yaml:7:20 warning L015 64 bits: "Counter" with the range ..1000000 is always a safe integer
#   |
# 7 |   Counter: { type: u64, range: ..1000000, example: 3, doc: "How often." }
#   |                    ^^^ write u53: the same bytes, and a number in TypeScript
#
# 64-bits.yaml:8:19 warning L015 64 bits: "Moment" of ms is always a safe integer
#   |
# 8 |   Moment: { type: i64, as: instant, unit: ms, example: 3, doc: "Since the epoch." }
#   |                   ^^^ write i53: the same bytes, and a number in TypeScript
