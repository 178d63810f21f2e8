# caller-no-struct.yaml:10:9 D008 caller: Role is not a struct, so it has no named claims
#    |
# 10 | caller: Role
#    |         ^^^^ name a struct with a field for each claim, such as struct: { role: Role }
protocol: shop
doc: A service.
versions:
  1: { status: draft, packing: byte, doc: First. }
frame: { version: u8, tag: u8 }
caller: Role
types:
  Role: { type: u8, example: 1, doc: What a caller is. }
messages:
  command: { Join: { tag: 1, doc: Becomes a member. } }
  result: { Joined: { tag: 1, doc: It is done. }, Full: { tag: 2, doc: No room. } }
flows:
  join: { ask: Join, answer: [Joined], refusal: [Full] }
