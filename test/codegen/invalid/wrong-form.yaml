# wrong-form.yaml:20:28 S010 shape: "maxSize" cannot be "64MB"
#    |
# 20 | frame: { tag: u8, maxSize: 64MB, magic: "zra ft" }
#    |                            ^^^^ default of a local limit on one message, not part of the protocol: bytes, or KiB, MiB, GiB, such as 64MiB
#
# wrong-form.yaml:20:41 S010 shape: "magic" cannot be "zra ft"
#    |
# 20 | frame: { tag: u8, maxSize: 64MB, magic: "zra ft" }
#    |                                         ^^^^^^^^ ASCII text that opens every message, 1 to 16 characters
#
# wrong-form.yaml:22:27 S010 shape: "range" cannot be "1-36"
#    |
# 22 |   Id: { type: u32, range: 1-36, example: 7, doc: "A number." }
#    |                           ^^^^ least and greatest, both included, either left out: 0.., ..9, 1..9, 0x10..0xff

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8, maxSize: 64MB, magic: "zra ft" }
types:
  Id: { type: u32, range: 1-36, example: 7, doc: "A number." }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        id: Id
