protocol: steps
doc: What no schema of an existing protocol has.
frame:
  byteOrder: little
  bitOrder: little
  head:
    lowest: { type: u3, example: 5, doc: "The lowest bits of the first byte." }
    kind: { type: tag<u5>, doc: "The others." }
  tail:
    sum: { type: u16be, example: 7, doc: "Behind every message." }
types:
  Level:
    doc: How much.
    enum: u4
    values:
      Low: { tag: 1, doc: "Little." }
      High: { tag: 2, doc: "Much." }
  Wide:
    type: u8
    example: 200
    doc: A number of one, three or nine bytes.
    longer: [u16, u53]
  Pair: { struct: { left: { type: u8, example: 1, doc: "One." }, right: { type: u8, example: 2, doc: "The other." } }, doc: "Two numbers." }
  Shape:
    doc: Something with a size.
    union: u8
    size: u16
    unknown: keep
    cases:
      Circle: { tag: 1, doc: "Round.", fields: { radius: { type: u32, example: 3, doc: "Half its width." } } }
      Dot: { tag: 2, doc: "Small." }
messages:
  any:
    Numbers:
      tag: 1
      doc: Numbers of every form.
      fields:
        nibble: { type: i4, example: -3, doc: "With a sign." }
        level: { type: Level, example: High }
        medium: { type: u24, example: 66051, doc: "Three bytes." }
        mediumBig: { type: u24be, example: 66051, doc: "Three bytes, the highest first." }
        long: { type: u48, example: 1108152157446, doc: "Six bytes." }
        seven: { type: v32, example: 300, doc: "Seven bits a byte." }
        zigzag: { type: z32, example: -300, doc: "With a sign." }
        sevenLong: { type: v64, example: 4503599627370497, doc: "Up to ten bytes." }
        wide: Wide
        wider: Wide
        maybe: { type: "null<255, u8>", example: 5, doc: "A number or null." }
        small: { type: f32be, example: 0.5, doc: "A float." }
    Values:
      tag: [2, 3]
      doc: Lengths, choices and conditions.
      fields:
        count: { type: u8, doc: "How many pairs." }
        choice: { type: u8, example: 2, doc: "What the value is." }
        value: { type: u32, by: choice, cases: { 1: Pair, 2: string<u8> }, example: text, doc: "Depends on the choice." }
        notZero: { type: u16, when: "choice!=0,1", example: 9, doc: "Only for some." }
        pairs: { type: "list<count, Pair>", doc: "Counted before." }
        names: { type: "list<zero, string<zero>>", example: [a, bc], doc: "Up to a zero." }
        sized: { type: "sized<u16, list<rest, u16>>", example: [1, 2], doc: "Counted in bytes." }
        fixed: { type: "list[2, u8]", example: [4, 5], doc: "Two." }
        padded: { type: "string[6]", example: abc, doc: "Filled with zeros." }
        round: Shape
        other: { type: Shape, doc: "Another one." }
        gap: { type: align<4>, doc: "Up to a multiple of four." }
        text: { type: "null<-1, string<i16>>", example: x, doc: "A text or null." }
        rest: { type: bytes<rest>, example: end, doc: "All but the tail." }
