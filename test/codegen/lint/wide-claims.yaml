protocol: shop
doc: A service.
versions:
  1: { status: draft, packing: byte, doc: First. }
frame: { version: u8, tag: u8 }
caller: Claims
types:
  Id: { type: i64, example: 1, doc: A number. }
  Team: { doc: Some colleagues., struct: { id: Id } }
  Claims:
    doc: What a token says.
    struct:
      account: { type: u64?, example: 1, doc: A number. }
      teams: { type: "list<u8, Team>", count: ..2, doc: Where the caller works. }
      iat: { type: u53, example: 1, doc: This one is fine. }
messages:
  command: { Join: { tag: 1, doc: Becomes a member. } }
  result: { Joined: { tag: 1, doc: It is done. }, Full: { tag: 2, doc: No room. } }
flows:
  join: { ask: Join, answer: [Joined], refusal: [Full] }
# ---
# wide-claims.yaml:13:7 warning L027 wide claim: "account" has an integer of 64 bits, and a token with a number beyond 2^53 is refused
#    |
# 13 |       account: { type: u64?, example: 1, doc: A number. }
#    |       ^^^^^^^ write u53 or i53, or a string if tokens have the digits as a text
#
# wide-claims.yaml:14:7 warning L027 wide claim: "teams" has an integer of 64 bits, and a token with a number beyond 2^53 is refused
#    |
# 14 |       teams: { type: "list<u8, Team>", count: ..2, doc: Where the caller works. }
#    |       ^^^^^ write u53 or i53, or a string if tokens have the digits as a text
