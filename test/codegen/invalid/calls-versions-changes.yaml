# calls-versions-changes.yaml:29:35 F014 versions: "oldest" cannot hold every version that the header can
#    |
# 29 |     Versions: { tag: 1, fields: { oldest: u8, name: { type: u8?, since: 2 } } }
#    |                                   ^^^^^^ write oldest: u16, without limits
#
# calls-versions-changes.yaml:29:47 F014 versions: "name" changes, and all versions must read Versions alike
#    |
# 29 |     Versions: { tag: 1, fields: { oldest: u8, name: { type: u8?, since: 2 } } }
#    |                                               ^^^^ put the change into another message
#
# calls-versions-changes.yaml:32:3 F014 versions: not all versions have Hello
#    |
# 32 |   versions: { ask: Hello, answer: Versions }
#    |   ^^^^^^^^ remove its since and removed
#
# calls-versions-changes.yaml:32:3 F014 versions: Versions has no field "newest"
#    |
# 32 |   versions: { ask: Hello, answer: Versions }
#    |   ^^^^^^^^ add it to Versions
protocol: bad
versions: { 1: { status: draft }, 2: { status: draft } }
frame:
  header: { size: length<u16>, version: version<u16>, id: u8, kind: tag<u8> }
messages:
  client:
    Hello: { tag: 1, since: 2 }
    Get: { tag: 2 }
  server:
    Versions: { tag: 1, fields: { oldest: u8, name: { type: u8?, since: 2 } } }
    Value: { tag: 2 }
calls:
  versions: { ask: Hello, answer: Versions }
flows:
  get: { ask: Get, answer: [Value], match: id }
