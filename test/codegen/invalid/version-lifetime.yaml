# version-lifetime.yaml:48:28 V003 lifetime: cannot be older than its container, which exists since version 2
#    |
# 48 |       On: { tag: 1, since: 1, doc: "On." }
#    |                            ^ leave since out
#
# version-lifetime.yaml:49:31 V003 lifetime: removed in version 2, but exists only since version 2
#    |
# 49 |       Off: { tag: 2, removed: 2, doc: "Off." }
#    |                               ^ no version would have it
#
# version-lifetime.yaml:53:40 V003 lifetime: removed in version 2, but exists only since version 2
#    |
# 53 |     Ping: { tag: 1, since: 2, removed: 2, doc: "Are you there?" }
#    |                                        ^ no version would have it
#
# version-lifetime.yaml:54:43 V003 lifetime: deprecated in version 1, but exists since version 2
#    |
# 54 |     Pong: { tag: 2, since: 2, deprecated: 1, doc: "I am.", fields: { state: State } }
#    |                                           ^ deprecate it in a version that has it
#
# version-lifetime.yaml:60:35 V003 lifetime: its container is removed in version 2
#    |
# 60 |         late: { type: u8?, since: 2, example: 1, doc: "Too late." }
#    |                                   ^ no version would have it
#
# version-lifetime.yaml:61:9 V004 field order: "long" (since 1) comes after "late" (since 2)
#    |
# 61 |         long: { type: u8?, removed: 3, example: 1, doc: "Too long." }
#    |         ^^^^ new fields go last; to use reserved bits, keep their constant beside "late" with removed: 2
#
# version-lifetime.yaml:61:37 V003 lifetime: cannot outlive its container, which is removed in version 2
#    |
# 61 |         long: { type: u8?, removed: 3, example: 1, doc: "Too long." }
#    |                                     ^ leave removed out

protocol: bad
doc: A protocol.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
  3: { status: draft, packing: byte, doc: "Third." }
frame: { version: u8, tag: u8 }
types:
  State:
    since: 2
    enum: u8
    values:
      On: { tag: 1, since: 1, doc: "On." }
      Off: { tag: 2, removed: 2, doc: "Off." }
    doc: A state.
messages:
  client:
    Ping: { tag: 1, since: 2, removed: 2, doc: "Are you there?" }
    Pong: { tag: 2, since: 2, deprecated: 1, doc: "I am.", fields: { state: State } }
    Pull:
      tag: 3
      removed: 2
      doc: Give me.
      fields:
        late: { type: u8?, since: 2, example: 1, doc: "Too late." }
        long: { type: u8?, removed: 3, example: 1, doc: "Too long." }
