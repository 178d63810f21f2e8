# C075-new-claim-is-fine.yaml:29:60 note C011 new field: version 2: field Claims.rank is new, and absent in older versions
#    |
# 29 |   Claims: { doc: What a token says., struct: { role: Role, rank: { type: Role?, since: 2 } } }
#    |                                                            ^^^^
protocol: shop
doc: A service.
versions:
  1: { status: frozen, packing: byte, doc: First. }
frame: { version: u8, tag: u8 }
caller: Claims
types:
  Role: { type: u8, example: 1, doc: What a caller is. }
  Claims: { doc: What a token says., struct: { role: Role } }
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
  2: { status: draft, packing: byte, doc: Second. }
frame: { version: u8, tag: u8 }
caller: Claims
types:
  Role: { type: u8, example: 1, doc: What a caller is. }
  Claims: { doc: What a token says., struct: { role: Role, rank: { type: Role?, since: 2 } } }
messages:
  command: { Join: { tag: 1, doc: Becomes a member. } }
  result: { Joined: { tag: 1, doc: It is done. }, Full: { tag: 2, doc: No room. } }
flows:
  join: { ask: Join, answer: [Joined], refusal: [Full] }
