# caller-family.yaml:17:3 D009 caller: the family "callerClaims" holds the claims of callers, so a schema with caller cannot declare it
#    |
# 17 |   callerClaims: { Mine: { tag: 1, doc: The author's., fields: { claims: Claims } } }
#    |   ^^^^^^^^^^^^ rename the family
protocol: shop
doc: A service.
versions:
  1: { status: draft, packing: byte, doc: First. }
frame: { version: u8, tag: u8 }
caller: Claims
types:
  Role: { type: u8, example: 1, doc: What a caller is. }
  Claims: { doc: What a token says., struct: { role: Role } }
messages:
  command: { Join: { tag: 1, doc: Becomes a member. } }
  result: { Joined: { tag: 1, doc: It is done. }, Full: { tag: 2, doc: No room. } }
  callerClaims: { Mine: { tag: 1, doc: The author's., fields: { claims: Claims } } }
flows:
  join: { ask: Join, answer: [Joined], refusal: [Full] }
