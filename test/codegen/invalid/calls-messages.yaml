# calls-messages.yaml:70:18 F002 flow: Stop has no field "key"
#    |
# 70 |   cancel: { ask: Stop, answer: Stopped }
#    |                  ^^^^ Scan asks with "key": add it to Stop, or match on another field
#
# calls-messages.yaml:70:18 F013 calls: hawser sends Stop by itself, and has no value for "reason"
#    |
# 70 |   cancel: { ask: Stop, answer: Stopped }
#    |                  ^^^^ remove the field, make it optional, or make it a constant with value
#
# calls-messages.yaml:70:32 F002 flow: Stopped has no field "id"
#    |
# 70 |   cancel: { ask: Stop, answer: Stopped }
#    |                                ^^^^^^^ Get asks with "id": add it to Stopped, or match on another field
#
# calls-messages.yaml:70:32 F002 flow: Stopped has no field "key"
#    |
# 70 |   cancel: { ask: Stop, answer: Stopped }
#    |                                ^^^^^^^ Scan asks with "key": add it to Stopped, or match on another field
#
# calls-messages.yaml:71:12 F013 calls: Value is a message of the flow get already
#    |
# 71 |   failure: Value
#    |            ^^^^^ declare a message that only failure uses
#
# calls-messages.yaml:71:12 F013 calls: hawser sends Value by itself, and has no value for "key"
#    |
# 71 |   failure: Value
#    |            ^^^^^ remove the field, make it optional, or make it a constant with value
#
# calls-messages.yaml:74:48 F013 calls: some version has only one of Abort and Aborted
#    |
# 74 |   put: { ask: Put, answer: [Value], match: id, cancel: { ask: Abort, answer: Aborted } }
#    |                                                ^^^^^^ give both the same since and removed
#
# calls-messages.yaml:74:63 F013 calls: hawser sends Abort by itself, and cannot choose among its tags
#    |
# 74 |   put: { ask: Put, answer: [Value], match: id, cancel: { ask: Abort, answer: Aborted } }
#    |                                                               ^^^^^ give it one tag
#
# calls-messages.yaml:75:3 F012 order: scan and get share Stop, but find their calls in different ways
#    |
# 75 |   scan: { ask: Scan, answer: [Value], match: key, cancel: { ask: Aborted, answer: Aborted } }
#    |   ^^^^ write match: id, as get does
#
# calls-messages.yaml:75:3 F012 order: scan and get share Value, but find their calls in different ways
#    |
# 75 |   scan: { ask: Scan, answer: [Value], match: key, cancel: { ask: Aborted, answer: Aborted } }
#    |   ^^^^ write match: id, as get does
#
# calls-messages.yaml:75:66 F013 calls: Aborted is a message of server, and the flow scan needs one of client
#    |
# 75 |   scan: { ask: Scan, answer: [Value], match: key, cancel: { ask: Aborted, answer: Aborted } }
#    |                                                                  ^^^^^^^ declare it under messages.client
protocol: bad
versions: { 1: { status: draft }, 2: { status: draft } }
frame: { version: u8, tag: u8 }
messages:
  client:
    Get: { tag: 1, fields: { id: u8 } }
    Put: { tag: 2, fields: { id: u8 } }
    Scan: { tag: 3, fields: { id: u8, key: u8 } }
    Stop: { tag: 4, fields: { id: u8, reason: u8 } }
    Abort: { tag: [5, 6], since: 2, fields: { id: u8 } }
  server:
    Value: { tag: 1, fields: { id: u8, key: u8 } }
    Stopped: { tag: 2 }
    Aborted: { tag: 3, fields: { id: u8 } }
calls:
  cancel: { ask: Stop, answer: Stopped }
  failure: Value
flows:
  get: { ask: Get, answer: [Value], match: id }
  put: { ask: Put, answer: [Value], match: id, cancel: { ask: Abort, answer: Aborted } }
  scan: { ask: Scan, answer: [Value], match: key, cancel: { ask: Aborted, answer: Aborted } }
