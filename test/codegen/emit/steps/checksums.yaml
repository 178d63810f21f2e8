protocol: checksums
doc: The checksums of the language, with each kind of algorithm and each way to say what they cover.

frame:
  tag: u8
  heads:
    packet:
      kind: { type: tag<u8>, doc: "Which message." }
      code: { type: u8, example: 0, doc: "Says more." }
      sum: { type: "check<u16, internet-16, kind..>", doc: "Covers the whole frame." }

types:
  Data: { type: bytes<u8>, example: "123456789", doc: "What is covered." }
  Block:
    doc: Has a checksum in its middle.
    struct:
      name: { type: string<u8>, example: ann, doc: "Comes before it." }
      sum: { type: "check<u32le, crc-32c, name..>", doc: "Covers the block." }
      inner: { type: "check<u8, sum-8>", doc: "Covers the data." }
      data: Data

messages:
  packet:
    Echo:
      tag: 8
      doc: As in ICMP.
      fields:
        identifier: { type: u16, example: 1, doc: "Any number." }
        data: { type: bytes<rest>, example: abc, doc: "Any bytes." }
    Empty: { tag: 0, doc: "Has no fields." }

  any:
    Crcs:
      tag: 1
      doc: Each covers all before it.
      fields:
        data: Data
        modbus: "check<u16le, crc-16/modbus, data>"
        xmodem: "check<u16, crc-16/xmodem, data>"
        hdlc: "check<u16le, crc-16/x-25, data>"
        autosar: "check<u8, crc-8/autosar, data>"
        pgp: "check<u24, crc-24/openpgp, data>"
        zip: "check<u32le, crc-32, data>"
        bzip: "check<u32, crc-32/bzip2, data>"
        xz: "check<u64le, crc-64/xz, data>"
        ecma: "check<u64, crc-64/ecma-182, data>"
    Parameters:
      tag: 2
      doc: Widths that fill no byte, and bits that are reversed on one side only.
      fields:
        data: Data
        usb: "check<u8, crc(width=5 poly=0x05 init=0x1f refin=true refout=true xorout=0x1f), data>"
        mmc: "check<u8, crc(width=7 poly=0x09 init=0 refin=false refout=false xorout=0), data>"
        umts: "check<u16, crc(width=12 poly=0x80f init=0 refin=false refout=true xorout=0), data>"
        uneven: "check<u16, crc(width=16 poly=0x1021 init=0xb2aa refin=true refout=false xorout=1), data>"
        gsm: "check<u40, crc(width=40 poly=0x0004820009 init=0 refin=false refout=false xorout=0xffffffffff), data>"
    Sums:
      tag: 3
      doc: Each covers all after it.
      fields:
        plain: "check<u32, sum-32>"
        negated: "check<u8, lrc-8>"
        inverted: "check<u16le, sum-16/inverted>"
        parity: "check<u8, xor-8>"
        fletcher: "check<u16, fletcher-16>"
        ubx: "check<u16le, fletcher-16/ubx>"
        adler: "check<u32, adler-32>"
        internet: "check<u16, internet-16>"
        data: { type: bytes<rest>, example: "123456789", doc: "What is covered." }
    Blocks:
      tag: 4
      doc: Checksums within values.
      fields:
        blocks: { type: "list<u8, Block>", doc: "Some blocks." }
