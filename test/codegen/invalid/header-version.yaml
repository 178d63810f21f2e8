# header-version.yaml:39:22 V007 version on the wire: version 16 does not fit version<u4>
#    |
# 39 |     version: { type: version<u4>, range: 1..2 }
#    |                      ^^^^^^^^^^^ write version<u16>
#
# header-version.yaml:39:35 P003 part of a frame: "version" is the version of every frame, so it has no range
#    |
# 39 |     version: { type: version<u4>, range: 1..2 }
#    |                                   ^^^^^ remove range
#
# header-version.yaml:40:12 P003 part of a frame: the version is "version" already
#    |
# 40 |     again: version<u4>
#    |            ^^^^^^^^^^^ give this field its own type
#
# header-version.yaml:44:22 P003 part of a frame: u32 cannot be a version
#    |
# 44 |     peer: { version: version<u32>, kind: tag<u8> }
#    |                      ^^^^^^^^^^^^ write version<u8>, version<u16>, or a part of a byte such as version<u4>
#
# header-version.yaml:47:30 P002 earlier field: "extra" cannot depend on the version
#    |
# 47 |     Get: { tag: 1, fields: { extra: { type: u8, when: version>=2 }, own: version<u8> } }
#    |                              ^^^^^ write since or removed on the fields that only some versions have
#
# header-version.yaml:47:74 P003 part of a frame: the version is in the header of the frame
#    |
# 47 |     Get: { tag: 1, fields: { extra: { type: u8, when: version>=2 }, own: version<u8> } }
#    |                                                                          ^^^^^^^^^^^ write it in frame.header
#
# header-version.yaml:48:3 V007 version on the wire: the frames of server do not carry the version
#    |
# 48 |   server:
#    |   ^^^^^^ give them a header with version: version<u4>, at the same place
protocol: bad
versions: { 1: { status: draft }, 2: { status: draft, wire: 16 } }
frame:
  header:
    version: { type: version<u4>, range: 1..2 }
    again: version<u4>
    kind: tag<u8>
  headers:
    server: { kind: tag<u8> }
    peer: { version: version<u32>, kind: tag<u8> }
messages:
  client:
    Get: { tag: 1, fields: { extra: { type: u8, when: version>=2 }, own: version<u8> } }
  server:
    Value: { tag: 1 }
  peer:
    Vote: { tag: 1 }
