# C075-added.yaml:22:9 C075 caller: version 1: caller is new
#    |
# 22 | caller: Claims
#    |         ^^^^^^ a replay would forbid commands that were applied; write since: 2 on the struct of the claims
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
  2: { status: draft, packing: byte, doc: Second. }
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
