# calls-versions-checksum.yaml:8:77 F014 versions: a server copies bytes into the answer of calls.versions, which would break a checksum
#   |
# 8 |   header: { size: length<u16>, version: version<u8>, id: u8, kind: tag<u8>, sum: "check<u32, crc32, id..>" }
#   |                                                                             ^^^ remove "sum", or calls.versions
protocol: bad
versions: { 1: { status: draft }, 2: { status: draft } }
frame:
  header: { size: length<u16>, version: version<u8>, id: u8, kind: tag<u8>, sum: "check<u32, crc32, id..>" }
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
