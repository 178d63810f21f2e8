# caller-trailer.yaml:10:1 D009 caller: claims are stored as a frame, so a schema with caller has no header or trailer of its own
#    |
# 10 | caller: Claims
#    | ^^^^^^ write frame: { version: u8, tag: u8 }
protocol: shop
doc: A service.
versions:
  1: { status: draft, packing: byte, doc: First. }
frame: { version: u8, tag: u8, tail: { end: { type: u8, value: 10 } } }
caller: Claims
types:
  Role: { type: u8, example: 1, doc: What a caller is. }
  Claims: { doc: What a token says., struct: { role: Role } }
messages:
  command: { Join: { tag: 1, doc: Becomes a member. } }
  result: { Joined: { tag: 1, doc: It is done. }, Full: { tag: 2, doc: No room. } }
flows:
  join: { ask: Join, answer: [Joined], refusal: [Full] }
