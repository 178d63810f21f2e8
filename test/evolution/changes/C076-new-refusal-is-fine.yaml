# C076-new-refusal-is-fine.yaml:30:84 note C010 new member: version 2: message result.Gone (tag 3) is new
#    |
# 30 |   result: { Joined: { tag: 1, doc: It is done. }, Full: { tag: 2, doc: No room. }, Gone: { tag: 3, since: 2, doc: Closed. } }
#    |                                                                                    ^^^^
#
# C076-new-refusal-is-fine.yaml:32:3 note C060 flow: version 2: flow join has the new answer Gone
#    |
# 32 |   join: { ask: Join, answer: [Joined], refusal: [Full, Gone] }
#    |   ^^^^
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
statuses: { Gone: 410 }
messages:
  command: { Join: { tag: 1, doc: Becomes a member. } }
  result: { Joined: { tag: 1, doc: It is done. }, Full: { tag: 2, doc: No room. }, Gone: { tag: 3, since: 2, doc: Closed. } }
flows:
  join: { ask: Join, answer: [Joined], refusal: [Full, Gone] }
