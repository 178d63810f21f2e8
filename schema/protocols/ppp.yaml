# yaml-language-server: $schema=../meta-schema.json
#
# PPP in HDLC-like framing on an asynchronous line: RFC 1661 and RFC 1662.
#
# Covers: frames as a link has them before any negotiation, and the headers of LCP. Other protocols are `Unlisted`.
# Does not cover: compressed address, control and protocol fields, padding, the 32-bit FCS, and control characters that a
# modem inserts.

protocol: pppserial
doc: >
  The Point-to-Point Protocol, which carries packets of IP over a serial line.

frame:
  maxSize: 64KiB
  line: { escaping: hdlc, escaped: [0x00..0x1f] }
  head:
    address: { type: u8, value: 0xff, doc: "Means all stations." }
    control: { type: u8, value: 3, doc: "Means unnumbered information." }
    protocol: { type: tag<u16>, doc: "What the frame carries." }
  tail:
    fcs: { type: "check<u16le, crc-16/ibm-sdlc, address>", doc: "Covers all bytes before it." }

messages:
  packet:
    Datagram:
      tag: 0x0021
      doc: Carries a packet of IPv4.
      fields: { bytes: { type: bytes<rest>, example: { hex: 45 00 }, doc: "The packet." } }

    Lcp:
      tag: 0xc021
      doc: Configures, tests and ends the link.
      fields:
        code: { type: u8, example: 1, doc: "1 requests a configuration, 2 accepts it, 3 and 4 refuse it." }
        identifier: { type: u8, example: 1, doc: "The answer repeats it." }
        data: { type: bytes<u16+4>, example: { hex: 01 04 05 dc }, doc: "Options, or what else the code needs." }

    Unlisted: { unknown: keep, doc: "Another protocol." }
