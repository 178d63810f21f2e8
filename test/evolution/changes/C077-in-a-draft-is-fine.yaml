# C077-in-a-draft-is-fine.yaml:20:6 note C061 prose: the schema changed in its docs, units, deprecations, examples or limits only
#    |
# 20 | doc: A service.
#    |      ^^^^^^^^^^
protocol: shop
doc: A service.
versions:
  1: { status: frozen, packing: byte, doc: First. }
  2: { status: draft, packing: byte, doc: Second. }
frame: { version: u8, tag: u8 }
types:
  Rank: { doc: A rank., enum: u8, values: { Low: { tag: 1, doc: Low. }, High: { tag: 2, doc: High. }, Top: { tag: 3, since: 2, olderAs: Low, doc: Top. } } }
messages:
  command: { Join: { tag: 1, doc: Becomes a member. } }
  result: { Joined: { tag: 1, doc: It is done., fields: { rank: Rank } } }
flows:
  join: { ask: Join, answer: [Joined] }
---
protocol: shop
doc: A service.
versions:
  1: { status: frozen, packing: byte, doc: First. }
  2: { status: draft, packing: byte, doc: Second. }
frame: { version: u8, tag: u8 }
types:
  Rank: { doc: A rank., enum: u8, values: { Low: { tag: 1, doc: Low. }, High: { tag: 2, doc: High. }, Top: { tag: 3, since: 2, olderAs: High, doc: Top. } } }
messages:
  command: { Join: { tag: 1, doc: Becomes a member. } }
  result: { Joined: { tag: 1, doc: It is done., fields: { rank: Rank } } }
flows:
  join: { ask: Join, answer: [Joined] }
