# yaml-language-server: $schema=../../schema/meta-schema.json

protocol: logger
doc: A host reads the temperatures that a device has logged, over a serial line.

frame:
  line: { escaping: hdlc }
  header: { kind: tag<u8> }
  trailer: { checksum: "check<u32, crc-32, kind>" }
  byteOrder: little

types:
  Index: { type: u16, example: 8, doc: "A place in the log, from 0." }
  Temperature: { type: i16, unit: 0.01 °C, range: -4000..12500, example: 2150, doc: "One measurement." }

messages:
  host:
    GetStatus: { tag: 1, doc: "Asks for the device's status." }
    ReadPage: { tag: 2, doc: "Asks for a part of the log.", fields: { first: Index } }

  device:
    Status:
      tag: 1
      doc: The device's status.
      fields:
        name: { type: string<u8>, length: ..16, example: cellar, doc: "Where the device stands." }
        skippedBytes: { type: u32, example: 12, doc: "How many bytes the device has received in damaged frames." }

    Page:
      tag: 2
      doc: A part of the log.
      fields:
        first: Index
        temperatures: { type: "list<u8, Temperature>", count: ..8, doc: "Empty at the end of the log." }

flows:
  status: { ask: GetStatus, answer: [Status], inOrder: true }
  page: { ask: ReadPage, answer: [Page], match: first }
