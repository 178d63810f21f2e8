protocol: numbers
doc: Numbers of every width, alone and together in a byte, behind a head whose tag is half a byte.

frame:
  head:
    kind: { type: tag<u4>, doc: "Which message." }
    urgent: { type: bit, example: true, doc: "Whether it is urgent." }
    level: Level
    length: { type: length<v32>, doc: "The bytes of the message." }

types:
  Level:
    doc: How loud it is.
    enum: u3
    values: { Low: { tag: 1, doc: "Low." }, High: { tag: 7, doc: "High." } }
  Colour:
    doc: A colour.
    enum: u24
    unknown: keep
    values: { Red: { tag: 0xff0000, doc: "Red." }, Blue: { tag: 255, doc: "Blue." } }
  Size: { type: u8, example: 300, longer: [none, u16, u32], doc: "A number of one, three or five bytes." }
  Year: { type: "null<65535, u16>", example: 2014, doc: "A year." }
  Wide: { type: u40, range: 1..1000000000000, example: 5, doc: "A number of five bytes." }

messages:
  client:
    Whole:
      tag: 1
      doc: Numbers that fill bytes.
      fields:
        a: { type: u24, example: 1, doc: "A number." }
        b: { type: i24le, example: -1, doc: "A number." }
        c: Wide
        d: { type: i40le, example: -5, doc: "A number." }
        e: { type: u48le, example: 1, doc: "A number." }
        f: { type: i48, example: -1, doc: "A number." }
        g: { type: u56, example: 1, doc: "A number." }
        h: { type: i56le, example: -1, doc: "A number." }
        i: { type: u16le, example: 1, doc: "A number." }
        j: { type: f32le, example: 1.5, doc: "A number." }
        k: { type: u53le, example: 1, doc: "A number." }
    Spread:
      tag: 2
      doc: Numbers that take more bytes the greater they are.
      fields:
        a: { type: v32, example: 300, doc: "A number." }
        b: { type: v64, example: 300, doc: "A number." }
        c: { type: z32, example: -300, doc: "A number." }
        d: { type: z64, example: -300, doc: "A number." }
        e: Size
        text: { type: string<Size>, example: abc, doc: "A text." }
        words: { type: "list<v32, string<v32>>", example: [a, b], doc: "Texts." }
        scores: { type: "map<Size, string<u8>, v32>", example: { a: 1 }, doc: "Numbers by name." }
    Bits:
      tag: 3
      doc: Numbers that share bytes.
      fields:
        a: { type: u3, example: 1, doc: "A number." }
        b: { type: i5, example: -1, doc: "A number." }
        c: { type: u12, range: 1..4000, example: 1, doc: "A number." }
        fixed: { type: u3, value: 5, doc: "Always 5." }
        d: { type: bit, example: true, doc: "A flag." }
        long: { type: u36, example: 1, doc: "A number." }
        longer: { type: u60, example: 1, doc: "A number." }
        colour: Colour
    Others:
      tag: 15
      doc: Values that stand for none, and addresses.
      fields:
        year: Year
        name: { type: "null<-1, string<i16>>", length: 1.., example: ann, doc: "A name." }
        numbers: { type: "null<255, list<u8, u16>>", example: [1], doc: "Numbers." }
        big: { type: "null<0, u64>", example: 1, doc: "A number." }
        four: { type: ipv4, example: 192.0.2.1, doc: "An address." }
        six: { type: ipv6, example: "2001:db8::1", doc: "An address." }
        padded: { type: "string[6]", example: abc, doc: "A short text." }
        spaced: { type: "string[6]", fill: 0x20, example: abc, doc: "A short text." }
        pair: { type: "list[2, i8]", example: [1, 2], doc: "Two numbers." }
    Empty: { tag: 0, doc: "Nothing." }
