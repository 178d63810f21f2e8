# bit-orders.yaml:37:9 K021 bit order: "high" is u4be, but the bits of a bit-packed version have one order
#    |
# 37 |         high: { type: u4be, example: 1, doc: "A number." }
#    |         ^^^^ write u4
#
# bit-orders.yaml:38:9 K021 bit order: "low" is u4be, but the bits of a bit-packed version have one order
#    |
# 38 |         low: { type: u4be, example: 1, doc: "A number." }
#    |         ^^^ write u4
#
# bit-orders.yaml:45:9 K021 bit order: "within" (u4be) shares bytes with "intel" (u12), whose bits have the order little
#    |
# 45 |         within: { type: u4be, example: 1, doc: "A number." }
#    |         ^^^^^^ write u4le: within one byte the order only says that fields are listed from the lowest bit on
#
# bit-orders.yaml:47:9 K021 bit order: "motorola" (u15be) shares bytes with "flag" (bit), whose bits have the order little
#    |
# 47 |         motorola: { type: u15be, example: 1, doc: "A number." }
#    |         ^^^^^^^^ give all fields up to the next whole byte one order: bitbe for "flag", or u15le here
#
# bit-orders.yaml:49:9 K021 bit order: "whole" (u16le) shares bytes with "first" (u4be), whose bits have the order big
#    |
# 49 |         whole: { type: u16le, example: 1, doc: "A number." }
#    |         ^^^^^ give all fields up to the next whole byte one order: u4le for "first", or u16be here
protocol: bad
doc: A protocol.
versions:
  1: { status: retired, packing: bit, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8, bitOrder: little }
messages:
  client:
    Packed:
      tag: 1
      doc: A bit-packed version has one order.
      fields:
        high: { type: u4be, example: 1, doc: "A number." }
        low: { type: u4be, example: 1, doc: "A number." }
    Shared:
      tag: 2
      since: 2
      doc: Both orders between two whole bytes.
      fields:
        intel: { type: u12, example: 1, doc: "A number." }
        within: { type: u4be, example: 1, doc: "A number." }
        flag: { type: bit, doc: "A flag." }
        motorola: { type: u15be, example: 1, doc: "A number." }
        first: { type: u4be, example: 1, doc: "A number." }
        whole: { type: u16le, example: 1, doc: "A number." }
        last: { type: u4be, example: 1, doc: "A number." }
