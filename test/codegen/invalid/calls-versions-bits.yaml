# calls-versions-bits.yaml:8:54 F014 versions: calls.versions needs "id" in whole bytes at a fixed place
#   |
# 8 |   header: { size: length<u16>, version: version<u8>, id: u12, kind: tag<u4> }
#   |                                                      ^^ give it a type of a fixed size, such as u32, and let it begin at a byte boundary
protocol: bad
versions: { 1: { status: draft }, 2: { status: draft } }
frame:
  header: { size: length<u16>, version: version<u8>, id: u12, kind: tag<u4> }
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
