protocol: shop
doc: A service.
versions:
  1: { status: draft, packing: byte, doc: First. }
  2: { status: draft, packing: byte, doc: Second. }
frame: { version: u8, tag: u8 }
caller: Claims
types:
  Claims:
    doc: What a token says.
    struct:
      level: { type: u8?, example: 1, removed: 2, doc: A number. }
      rank: { type: u8?, example: 1, removed: 2, ignorable: true, doc: This one is fine. }
      iat: { type: u53, example: 1, doc: This one stays. }
messages:
  command: { Join: { tag: 1, doc: Becomes a member. } }
  result: { Joined: { tag: 1, doc: It is done. }, Full: { tag: 2, doc: No room. } }
flows:
  join: { ask: Join, answer: [Joined], refusal: [Full] }
# ---
# removed-claims.yaml:12:7 warning L028 removed claim: from version 2 on, a caller who still has "level" is refused
#    |
# 12 |       level: { type: u8?, example: 1, removed: 2, doc: A number. }
#    |       ^^^^^ write ignorable: true, so that the claim is dropped
