# idle-checksums.yaml:15:5 P010 computed number: "crc" covers no bytes: without a start field a checksum covers what follows it
#    |
# 15 |     crc: { type: "check<u16le, crc-16/modbus>", doc: Covers nothing. }
#    |     ^^^ name the first field that it covers, as in check<u16le, crc-16/modbus, block>; to begin at the tag, make it a field: header: { kind: tag<u8> } in place of frame.tag
#
# idle-checksums.yaml:21:7 P010 computed number: "sum" covers only constants: without a start field a checksum covers what follows it
#    |
# 21 |       sum: { type: "check<u8, sum-8>", doc: Covers only the constant. }
#    |       ^^^ name the first field that it covers, as in check<u8, sum-8, data>
protocol: idle
doc: Checksums without a start field.
frame:
  tag: u8
  trailer:
    crc: { type: "check<u16le, crc-16/modbus>", doc: Covers nothing. }
types:
  Block:
    doc: Ends with a constant.
    struct:
      data: { type: u8, example: 1, doc: Any. }
      sum: { type: "check<u8, sum-8>", doc: Covers only the constant. }
      end: { type: u8, value: 0x16 }
messages:
  up:
    Data: { tag: 1, doc: Any., fields: { block: Block } }
