# devices.yaml:40:19 P001 earlier field: Data, which has this header or trailer, has no field "tag" before this one
#    |
# 40 |     crc: { type: "check<u16le, crc-16/modbus, tag>", doc: Begins at the tag. }
#    |                   ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ to begin at the tag, make it a field: header: { kind: tag<u8> } in place of frame.tag
#
# devices.yaml:47:69 E003 value: 100 is not within 0..99.607878
#    |
# 47 |         level: { type: u8, scale: 0.392157, range: 0..100, example: 100, doc: Any. }
#    |                                                                     ^^^ it rounds to 100.000035, which is outside the range; widen that, or give the scale as an exact fraction
#
# devices.yaml:48:26 T006 null: i16 cannot be 32768
#    |
# 48 |         signed: { type: "null<0x8000, i16>", example: 1, doc: Any. }
#    |                          ^^^^^^^^^^^^^^^^^ its range is -32768..32767; for the same bits write -32768
#
# devices.yaml:49:28 T006 null: u8 cannot be -1
#    |
# 49 |         unsigned: { type: "null<-1, u8>", example: 1, doc: Any. }
#    |                            ^^^^^^^^^^^^ its range is 0..255; for the same bits write 255
#
# devices.yaml:51:17 P009 number: a checksum takes whole bytes, and u4 has 4 bits
#    |
# 51 |         small: "check<u4, crc(width=4 poly=3 init=0 refin=true refout=true xorout=0), level>"
#    |                 ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ write u8, whose high bits are then zeros
#
# devices.yaml:56:40 T001 type: a checksum must start at a field, and the keys of frame are not fields
#    |
# 56 |         dotted: "check<u8, sum-8, frame.tag>"
#    |                                        ^ to begin at the tag, make it a field: header: { kind: tag<u8> } in place of frame.tag
#
# devices.yaml:57:30 T001 type: xorout has more than 8 bits
#    |
# 57 |         wide: "check<u8, crc(width=8 poly=7 init=0 refin=false refout=false xorout=0xffff)>"
#    |                              ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ write at most 0xff, or correct width
protocol: devices
doc: Mistakes that data sheets lead to.
frame:
  tag: u8
  trailer:
    crc: { type: "check<u16le, crc-16/modbus, tag>", doc: Begins at the tag. }
messages:
  up:
    Data:
      tag: 1
      doc: Any.
      fields:
        level: { type: u8, scale: 0.392157, range: 0..100, example: 100, doc: Any. }
        signed: { type: "null<0x8000, i16>", example: 1, doc: Any. }
        unsigned: { type: "null<-1, u8>", example: 1, doc: Any. }
        half: { type: u4, example: 1, doc: Any. }
        small: "check<u4, crc(width=4 poly=3 init=0 refin=true refout=true xorout=0), level>"
    Other:
      tag: 2
      doc: Any.
      fields:
        dotted: "check<u8, sum-8, frame.tag>"
        wide: "check<u8, crc(width=8 poly=7 init=0 refin=false refout=false xorout=0xffff)>"
