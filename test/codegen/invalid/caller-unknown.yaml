# caller-unknown.yaml:20:9 T002 type: there is no type "Claim"
#    |
# 20 | caller: Claim
#    |         ^^^^^ did you mean "Claims"?
#
# caller-unknown.yaml:22:3 L001 unused: no message uses type Role
#    |
# 22 |   Role: { type: u8, example: 1, doc: What a caller is. }
#    |   ^^^^ use it, or remove it
#
# caller-unknown.yaml:23:3 L001 unused: no message uses type Claims
#    |
# 23 |   Claims: { doc: What a token says., struct: { role: Role } }
#    |   ^^^^^^ use it, or remove it
protocol: shop
doc: A service.
versions:
  1: { status: draft, packing: byte, doc: First. }
frame: { version: u8, tag: u8 }
caller: Claim
types:
  Role: { type: u8, example: 1, doc: What a caller is. }
  Claims: { doc: What a token says., struct: { role: Role } }
messages:
  command: { Join: { tag: 1, doc: Becomes a member. } }
  result: { Joined: { tag: 1, doc: It is done. }, Full: { tag: 2, doc: No room. } }
flows:
  join: { ask: Join, answer: [Joined], refusal: [Full] }
