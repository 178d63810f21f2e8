# calls-without-match.yaml:22:3 F013 calls: cancel needs an id, and the flow get has no match
#    |
# 22 |   cancel: { ask: Stop, answer: Stopped }
#    |   ^^^^^^ give the flow a match, or remove cancel
#
# calls-without-match.yaml:26:3 F012 order: the flow put does not say which request an answer belongs to
#    |
# 26 |   put: { ask: Put, answer: [Value] }
#    |   ^^^ add inOrder: true if answers come in the order of the requests, or name the field that they repeat with match
protocol: bad
frame: { tag: u8 }
messages:
  client:
    Get: { tag: 1 }
    Put: { tag: 2 }
    Stop: { tag: 3 }
  server:
    Value: { tag: 1 }
    Stopped: { tag: 2 }
    Failed: { tag: 3 }
calls:
  cancel: { ask: Stop, answer: Stopped }
  failure: Failed
flows:
  get: { ask: Get, answer: [Value], inOrder: true }
  put: { ask: Put, answer: [Value] }
