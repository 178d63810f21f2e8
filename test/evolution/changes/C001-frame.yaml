# C001-frame.yaml:40:17 C001 wire: version 1: frame.magic was shop and is shoq
#    |
# 40 | frame: { magic: shoq, version: u16, tag: u16, byteOrder: little }
#    |                 ^^^^ put it back; a different frame makes it a different protocol
#
# C001-frame.yaml:40:32 C001 wire: version 1: frame.version was u8 and is u16
#    |
# 40 | frame: { magic: shoq, version: u16, tag: u16, byteOrder: little }
#    |                                ^^^ put it back; a different frame makes it a different protocol
#
# C001-frame.yaml:40:42 C001 wire: version 1: frame.tag was u8 and is u16
#    |
# 40 | frame: { magic: shoq, version: u16, tag: u16, byteOrder: little }
#    |                                          ^^^ put it back; a different frame makes it a different protocol
#
# C001-frame.yaml:40:58 C001 wire: version 1: frame.byteOrder was big and is little
#    |
# 40 | frame: { magic: shoq, version: u16, tag: u16, byteOrder: little }
#    |                                                          ^^^^^^ put it back; a different frame makes it a different protocol
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { magic: shop, version: u8, tag: u8 }
types: {}
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        id: { type: u32, example: 7, doc: "A number." }
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { magic: shoq, version: u16, tag: u16, byteOrder: little }
types: {}
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        id: { type: u32, example: 7, doc: "A number." }
