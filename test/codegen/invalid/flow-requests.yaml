# flow-requests.yaml:64:20 F009 several requests: no message ends the requests
#    |
# 64 |   put: { ask: Put, more: [Chunk], answer: [Done], match: id }
#    |                    ^^^^ write end: [Chunk], or a condition such as end: { when: done=true }
#
# flow-requests.yaml:65:3 F012 order: copy and put share Chunk, but find their calls in different ways
#    |
# 65 |   copy: { ask: Copy, more: [Chunk], end: [Commit], answer: [Done], match: key }
#    |   ^^^^ write match: id, as put does
#
# flow-requests.yaml:65:29 F002 flow: Chunk has no field "key"
#    |
# 65 |   copy: { ask: Copy, more: [Chunk], end: [Commit], answer: [Done], match: key }
#    |                             ^^^^^ Copy asks with "key": add it to Chunk, or match on another field
#
# flow-requests.yaml:65:43 F009 several requests: Commit is not listed under more
#    |
# 65 |   copy: { ask: Copy, more: [Chunk], end: [Commit], answer: [Done], match: key }
#    |                                           ^^^^^^ list it there too
#
# flow-requests.yaml:66:29 F009 several requests: Put starts a call of put, so it cannot continue one
#    |
# 66 |   load: { ask: Load, more: [Put, Done], end: [Put], answer: [Done], match: id }
#    |                             ^^^ declare another message for the further requests
#
# flow-requests.yaml:66:34 F009 several requests: Done is a message of server, and Load one of client
#    |
# 66 |   load: { ask: Load, more: [Put, Done], end: [Put], answer: [Done], match: id }
#    |                                  ^^^^ declare it under messages.client
#
# flow-requests.yaml:67:22 F009 several requests: no request follows ask
#    |
# 67 |   save: { ask: Save, end: [Commit], answer: [Done], match: id, inOrder: true }
#    |                      ^^^ list the further ones under more
#
# flow-requests.yaml:67:64 F012 order: answers find their call by id, and not by their order
#    |
# 67 |   save: { ask: Save, end: [Commit], answer: [Done], match: id, inOrder: true }
#    |                                                                ^^^^^^^ remove inOrder
#
# flow-requests.yaml:68:49 F011 stream: counter has no effect on a flow with one request and one answer
#    |
# 68 |   ping: { ask: Ping, answer: [Done], match: id, counter: key, quiet: true }
#    |                                                 ^^^^^^^ remove counter
#
# flow-requests.yaml:68:63 F011 stream: quiet has no effect on a flow with one request and one answer
#    |
# 68 |   ping: { ask: Ping, answer: [Done], match: id, counter: key, quiet: true }
#    |                                                               ^^^^^ remove quiet
protocol: bad
frame: { header: { id: u8, kind: tag<u8> } }
messages:
  client:
    Put: { tag: 1, fields: { key: u8 } }
    Copy: { tag: 2, fields: { key: u8 } }
    Load: { tag: 3 }
    Save: { tag: 4 }
    Ping: { tag: 5 }
    Chunk: { tag: 6 }
    Commit: { tag: 7 }
  server:
    Done: { tag: 1, fields: { key: u8 } }
flows:
  put: { ask: Put, more: [Chunk], answer: [Done], match: id }
  copy: { ask: Copy, more: [Chunk], end: [Commit], answer: [Done], match: key }
  load: { ask: Load, more: [Put, Done], end: [Put], answer: [Done], match: id }
  save: { ask: Save, end: [Commit], answer: [Done], match: id, inOrder: true }
  ping: { ask: Ping, answer: [Done], match: id, counter: key, quiet: true }
