# status-names.yaml:20:13 D010 status: no command or query has the refusal "Ful"
#    |
# 20 | statuses: { Ful: 404, Joined: 410, Missing: 404 }
#    |             ^^^ did you mean "Full"?
#
# status-names.yaml:20:23 D010 status: Joined is an answer of the flow join, and only refusals have a status
#    |
# 20 | statuses: { Ful: 404, Joined: 410, Missing: 404 }
#    |                       ^^^^^^ move it to refusal, or remove it here
#
# status-names.yaml:20:36 D010 status: no command or query has the refusal "Missing"
#    |
# 20 | statuses: { Ful: 404, Joined: 410, Missing: 404 }
#    |                                    ^^^^^^^ the refusals are Full
protocol: shop
doc: A service.
versions:
  1: { status: draft, packing: byte, doc: First. }
frame: { version: u8, tag: u8 }
statuses: { Ful: 404, Joined: 410, Missing: 404 }
messages:
  command: { Join: { tag: 1, doc: Becomes a member. } }
  result: { Joined: { tag: 1, doc: It is done. }, Full: { tag: 2, doc: No room. } }
flows:
  join: { ask: Join, answer: [Joined], refusal: [Full] }
