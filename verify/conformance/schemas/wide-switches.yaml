protocol: switches
doc: Chooses by numbers that Kaitai's readers for Java hold in a long.

frame:
  header:
    kind: tag<u24>

types:
  Small: { type: u8, example: 1, doc: "One byte." }
  Large: { type: u16, example: 258, doc: "Two bytes." }

messages:
  peer:
    Chosen:
      tag: 0x10000
      doc: Has a case beyond 31 bits.
      fields:
        format: { type: u32, example: 4000000000, doc: "Chooses the type." }
        content: { by: format, cases: { 1: Small, 4000000000: Large }, doc: "The value." }

    Other: { unknown: keep, doc: "Has any other tag." }
