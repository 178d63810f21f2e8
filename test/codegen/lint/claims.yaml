protocol: shop
doc: A service.
versions:
  1: { status: draft, packing: byte, doc: First. }
frame: { version: u8, tag: u8 }
caller: Claims
types:
  Claims:
    doc: What a token says.
    struct:
      tenant: { type: string<u8>, length: 1..40, example: acme, doc: Names a customer of ours. }
      email: { type: string<u8>?, length: ..60, example: a@example.org, doc: Where mails go. }
      groups: { type: "list<u8, u32>", count: ..20, example: [1], doc: Numbers of teams. }
messages:
  command: { Join: { tag: 1, doc: Becomes a member. } }
  result: { Joined: { tag: 1, doc: It is done. }, Full: { tag: 2, doc: No room. } }
flows:
  join: { ask: Join, answer: [Joined], refusal: [Full] }
# ---
# claims.yaml:6:9 warning L025 long claims: the claims can take 186 bytes, and a caller with more than 156 may be refused
#   |
# 6 | caller: Claims
#   |         ^^^^^^ limit them with length: ..40 or count: ..8, above all "groups"; a pattern does not count
#
# claims.yaml:12:7 warning L026 private claim: the log would keep "email" with each command
#    |
# 12 |       email: { type: string<u8>?, length: ..60, example: a@example.org, doc: Where mails go. }
#    |       ^^^^^ keep it in a row, under the user's name, and leave it out here
