# calls-versions-header.yaml:17:3 F014 versions: the header has no length<T>
#    |
# 17 |   versions: { ask: Hello, answer: Versions }
#    |   ^^^^^^^^ add a field of the type length<u32> to the header
protocol: bad
versions: { 1: { status: draft }, 2: { status: draft } }
frame:
  header: { version: version<u8>, id: u8, kind: tag<u8> }
messages:
  client:
    Hello: { tag: 1 }
    Get: { tag: 2 }
  server:
    Versions: { tag: 1, fields: { oldest: u8, newest: u8 } }
    Value: { tag: 2 }
calls:
  versions: { ask: Hello, answer: Versions }
flows:
  get: { ask: Get, answer: [Value], match: id }
