# status-values.yaml:25:19 S013 choice: "Full" cannot be 200
#    |
# 25 | statuses: { Full: 200, Busy: 503, Slow: 429, Stranger: 401 }
#    |                   ^^^ one of 402, 403, 404, 409, 410, 412, 422, which do not make clients retry or ask for a new token
#
# status-values.yaml:25:30 S013 choice: "Busy" cannot be 503
#    |
# 25 | statuses: { Full: 200, Busy: 503, Slow: 429, Stranger: 401 }
#    |                              ^^^ one of 402, 403, 404, 409, 410, 412, 422, which do not make clients retry or ask for a new token
#
# status-values.yaml:25:41 S013 choice: "Slow" cannot be 429
#    |
# 25 | statuses: { Full: 200, Busy: 503, Slow: 429, Stranger: 401 }
#    |                                         ^^^ one of 402, 403, 404, 409, 410, 412, 422, which do not make clients retry or ask for a new token
#
# status-values.yaml:25:56 S013 choice: "Stranger" cannot be 401
#    |
# 25 | statuses: { Full: 200, Busy: 503, Slow: 429, Stranger: 401 }
#    |                                                        ^^^ one of 402, 403, 404, 409, 410, 412, 422, which do not make clients retry or ask for a new token
protocol: shop
doc: A service.
versions:
  1: { status: draft, packing: byte, doc: First. }
frame: { version: u8, tag: u8 }
statuses: { Full: 200, Busy: 503, Slow: 429, Stranger: 401 }
messages:
  command: { Join: { tag: 1, doc: Becomes a member. } }
  result: { Joined: { tag: 1, doc: It is done. }, Full: { tag: 2, doc: No room. } }
flows:
  join: { ask: Join, answer: [Joined], refusal: [Full] }
