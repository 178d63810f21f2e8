protocol: shared
doc: Numbers of whole bytes that begin within a byte follow the order of the bits.
frame:
  bitOrder: little
  head:
    kind: { type: tag<u8>, doc: "What it is." }
types:
  Level: { type: u8, example: 171, doc: "How much." }
messages:
  any:
    Mixed:
      tag: 1
      doc: The lowest bits come first.
      fields:
        low: { type: u3, example: 5, doc: "The lowest bits of the first byte." }
        level: Level
        high: { type: u5, example: 9, doc: "The others of the second." }
        first: { type: u4, example: 3, doc: "The lowest bits of the third." }
        wide: { type: u16le, example: 4660, doc: "Two bytes in three." }
        last: { type: u4, example: 12, doc: "The rest." }
        whole: { type: u16, example: 4660, doc: "Two bytes, the highest first." }
