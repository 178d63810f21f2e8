protocol: idle
doc: Checksums without a start field.
frame:
  header:
    whole: { type: "check<u32, crc32>", doc: Covers the tag and the fields. }
    kind: tag<u8>
  trailer:
    crc: { type: "check<u32, crc32>", doc: Covers nothing. }
messages:
  up:
    Ping: { tag: 1, doc: Asks for an answer. }
# ---
# idle-checksum.yaml:8:5 warning L023 checksum: "crc" covers no bytes: without a start field a checksum covers what follows it
#   |
# 8 |     crc: { type: "check<u32, crc32>", doc: Covers nothing. }
#   |     ^^^ name the first field that it covers, as in check<u32, crc32, whole>
