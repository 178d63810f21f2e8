# C076-usual-is-fine.yaml:17:6 note C061 prose: the schema changed in its docs, units, deprecations, examples or limits only
#    |
# 17 | doc: A service.
#    |      ^^^^^^^^^^
protocol: shop
doc: A service.
versions:
  1: { status: frozen, packing: byte, doc: First. }
frame: { version: u8, tag: u8 }
messages:
  command: { Join: { tag: 1, doc: Becomes a member. } }
  result: { Joined: { tag: 1, doc: It is done. }, Full: { tag: 2, doc: No room. } }
flows:
  join: { ask: Join, answer: [Joined], refusal: [Full] }
---
protocol: shop
doc: A service.
versions:
  1: { status: frozen, packing: byte, doc: First. }
frame: { version: u8, tag: u8 }
statuses: { Full: 409 }
messages:
  command: { Join: { tag: 1, doc: Becomes a member. } }
  result: { Joined: { tag: 1, doc: It is done. }, Full: { tag: 2, doc: No room. } }
flows:
  join: { ask: Join, answer: [Joined], refusal: [Full] }
