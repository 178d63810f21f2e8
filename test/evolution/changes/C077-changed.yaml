# C077-changed.yaml:26:103 warning C077 substitute: version 2: value Rank.Top had olderAs: Low and has High
#    |
# 26 |   Rank: { doc: A rank., enum: u8, values: { Low: { tag: 1, doc: Low. }, High: { tag: 2, doc: High. }, Top: { tag: 3, since: 2, olderAs: High, doc: Top. } } }
#    |                                                                                                       ^^^ commands of old clients get different results, so stop all members cleanly to deploy it; then --allow C077 --because TEXT
protocol: shop
doc: A service.
versions:
  1: { status: frozen, packing: byte, doc: First. }
  2: { status: frozen, packing: byte, doc: Second. }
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
  2: { status: frozen, packing: byte, doc: Second. }
frame: { version: u8, tag: u8 }
types:
  Rank: { doc: A rank., enum: u8, values: { Low: { tag: 1, doc: Low. }, High: { tag: 2, doc: High. }, Top: { tag: 3, since: 2, olderAs: High, doc: Top. } } }
messages:
  command: { Join: { tag: 1, doc: Becomes a member. } }
  result: { Joined: { tag: 1, doc: It is done., fields: { rank: Rank } } }
flows:
  join: { ask: Join, answer: [Joined] }
