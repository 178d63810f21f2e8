# caller-values.yaml:27:24 D010 claim: the claim "account" has the type u64, which is a bigint, and claims come from JSON, in a token or a file
#    |
# 27 |       account: { type: u64?, example: 1, doc: A number. }
#    |                        ^^^^ make it u53, or a string
#
# caller-values.yaml:28:22 D010 claim: the claim "teams" has the type i64, which is a bigint, and claims come from JSON, in a token or a file
#    |
# 28 |       teams: { type: "list<u8, Team>", doc: The teams. }
#    |                      ^^^^^^^^^^^^^^^^ make it i53, or a string
#
# caller-values.yaml:29:20 D010 claim: the claim "key" has bytes, and claims come from JSON, in a token or a file
#    |
# 29 |       key: { type: "bytes[2]", example: ab, doc: A key. }
#    |                    ^^^^^^^^^^ make it a string, or a uuid
protocol: shop
doc: A service.
versions:
  1: { status: draft, packing: byte, doc: First. }
frame: { version: u8, tag: u8 }
caller: Claims
types:
  Id: { type: i64, example: 1, doc: A number. }
  Team: { doc: A team., struct: { id: Id } }
  Claims:
    doc: What a token says.
    struct:
      account: { type: u64?, example: 1, doc: A number. }
      teams: { type: "list<u8, Team>", doc: The teams. }
      key: { type: "bytes[2]", example: ab, doc: A key. }
      iat: { type: u53, example: 1, doc: This one is fine. }
      device: { type: uuid, example: 3f2b8c1e-7a4d-4e6f-9b0a-5c1d2e3f4a5b, doc: So is this one. }
messages:
  command: { Join: { tag: 1, doc: Becomes a member. } }
  result: { Joined: { tag: 1, doc: It is done. }, Full: { tag: 2, doc: No room. } }
flows:
  join: { ask: Join, answer: [Joined], refusal: [Full] }
