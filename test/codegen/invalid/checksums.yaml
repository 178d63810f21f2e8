# checksums.yaml:99:13 P005 function: the language has no checksum "CRC-16/MODBUS"
#    |
# 99 |         a: "check<u16, CRC-16/MODBUS>"
#    |             ^^^^^^^^^^^^^^^^^^^^^^^^^ did you mean "crc-16/modbus"?
#
# checksums.yaml:100:13 P005 function: the language has no checksum "crc-16/ccitt"
#     |
# 100 |         b: "check<u16, crc-16/ccitt>"
#     |             ^^^^^^^^^^^^^^^^^^^^^^^^ several CRCs have this name; for 123456789 crc-16/ccitt-false gives 0x29b1, crc-16/kermit 0x2189, crc-16/xmodem 0x31c3
#
# checksums.yaml:101:13 P005 function: the schema names no module for the function "modbus"
#     |
# 101 |         c: "check<u16, modbus>"
#     |             ^^^^^^^^^^^^^^^^^^ the language has crc-16/modbus
#
# checksums.yaml:102:13 P005 function: the language has no checksum "my-own-digest"
#     |
# 102 |         d: "check<u16, my-own-digest>"
#     |             ^^^^^^^^^^^^^^^^^^^^^^^^^ give a CRC by its parameters, as crc(width=16 poly=0x8005 …), or name a function
#
# checksums.yaml:107:13 P009 number: u8 cannot hold the checksum crc-16/modbus
#     |
# 107 |         a: "check<u8, crc-16/modbus>"
#     |             ^^^^^^^^^^^^^^^^^^^^^^^^ write u16
#
# checksums.yaml:108:13 P009 number: i8 cannot hold the checksum xor-8
#     |
# 108 |         b: "check<i8, xor-8>"
#     |             ^^^^^^^^^^^^^^^^ write u8
#
# checksums.yaml:109:13 P009 number: u53 cannot hold the checksum crc-64/xz
#     |
# 109 |         c: "check<u53, crc-64/xz>"
#     |             ^^^^^^^^^^^^^^^^^^^^^ write u64
#
# checksums.yaml:110:9 P010 computed number: "d" covers no bytes: without a start field a checksum covers what follows it
#     |
# 110 |         d: "check<bytes[2], sum-16>"
#     |         ^ name the first field that it covers, as in check<bytes[2], sum-16, a>; to begin at the tag, make it a field: header: { kind: tag<u8> } in place of frame.tag
#
# checksums.yaml:110:13 P009 number: bytes[2] cannot hold the checksum sum-16
#     |
# 110 |         d: "check<bytes[2], sum-16>"
#     |             ^^^^^^^^^^^^^^^^^^^^^^^ write u16
#
# checksums.yaml:115:27 T001 type: the CRC lacks init, refin, refout, xorout
#     |
# 115 |         a: "check<u8, crc(width=8 poly=7)>"
#     |                           ^^^^^^^^^^^^^^ write crc(width=8 poly=0x07 init=0x00 refin=false refout=false xorout=0x00)
#
# checksums.yaml:116:27 T001 type: width is given twice
#     |
# 116 |         b: "check<u8, crc(width=8 width=8)>"
#     |                           ^^^^^^^^^^^^^^^ write crc(width=8 poly=0x07 init=0x00 refin=false refout=false xorout=0x00)
#
# checksums.yaml:117:27 T001 type: "size=8" is not a parameter of a CRC
#     |
# 117 |         c: "check<u8, crc(size=8)>"
#     |                           ^^^^^^ write crc(width=8 poly=0x07 init=0x00 refin=false refout=false xorout=0x00)
#
# checksums.yaml:118:27 T001 type: refin is true or false, not "1"
#     |
# 118 |         d: "check<u8, crc(refin=1)>"
#     |                           ^^^^^^^ write crc(width=8 poly=0x07 init=0x00 refin=false refout=false xorout=0x00)
#
# checksums.yaml:119:27 T001 type: poly has more than 8 bits
#     |
# 119 |         e: "check<u8, crc(width=8 poly=0x107 init=0 refin=false refout=false xorout=0)>"
#     |                           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ leave its highest term out
#
# checksums.yaml:120:27 T001 type: poly lacks the term 1, so it is probably reversed
#     |
# 120 |         f: "check<u8, crc(width=8 poly=0xe0 init=0 refin=false refout=false xorout=0)>"
#     |                           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ write its usual form, and refin=true
#
# checksums.yaml:121:27 T001 type: a CRC has 1 to 64 bits, not 65
#     |
# 121 |         g: "check<u8, crc(width=65 poly=7 init=0 refin=false refout=false xorout=0)>"
#     |                           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ write crc(width=8 poly=0x07 init=0x00 refin=false refout=false xorout=0x00)
#
# checksums.yaml:122:27 T001 type: expected ")" to close crc(
#     |
# 122 |         h: "check<u8, crc(width=8>"
#     |                           ^
#
# checksums.yaml:128:13 P002 earlier field: it covers "b", which covers it too
#     |
# 128 |         a: "check<u8, xor-8, first..>"
#     |             ^^^^^^^^^^^^^^^^^^^^^^^^^ let one of them leave the other out
protocol: bad
doc: A protocol.
frame: { tag: u8 }
messages:
  client:
    Names:
      tag: 1
      doc: Names that the language lacks.
      fields:
        a: "check<u16, CRC-16/MODBUS>"
        b: "check<u16, crc-16/ccitt>"
        c: "check<u16, modbus>"
        d: "check<u16, my-own-digest>"
    Types:
      tag: 2
      doc: Types that do not fit.
      fields:
        a: "check<u8, crc-16/modbus>"
        b: "check<i8, xor-8>"
        c: "check<u53, crc-64/xz>"
        d: "check<bytes[2], sum-16>"
    Parameters:
      tag: 3
      doc: Parameters that give no CRC.
      fields:
        a: "check<u8, crc(width=8 poly=7)>"
        b: "check<u8, crc(width=8 width=8)>"
        c: "check<u8, crc(size=8)>"
        d: "check<u8, crc(refin=1)>"
        e: "check<u8, crc(width=8 poly=0x107 init=0 refin=false refout=false xorout=0)>"
        f: "check<u8, crc(width=8 poly=0xe0 init=0 refin=false refout=false xorout=0)>"
        g: "check<u8, crc(width=65 poly=7 init=0 refin=false refout=false xorout=0)>"
        h: "check<u8, crc(width=8>"
    Circle:
      tag: 4
      doc: Two checksums that cover each other.
      fields:
        first: { type: u8, example: 1, doc: "A number." }
        a: "check<u8, xor-8, first..>"
        b: "check<u8, sum-8, first>"
