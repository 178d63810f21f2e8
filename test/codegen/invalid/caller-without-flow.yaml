# caller-without-flow.yaml:17:12 F005 service: no flow lists the answers to Count
#    |
# 17 |   query: { Count: { tag: 1, doc: Has no flow. } }
#    |            ^^^^^ add to flows: count: { ask: Count, answer: [...] }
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
  query: { Count: { tag: 1, doc: Has no flow. } }
flows:
  join: { ask: Join, answer: [Joined] }
