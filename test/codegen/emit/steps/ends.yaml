protocol: ends
doc: Lengths and counts that stand elsewhere or count more, and everything else that says where something ends.

frame:
  byteOrder: little
  head:
    magic: { type: "bytes[3]", value: { hex: 01 ff 00 }, doc: "Always the same." }
    words: { type: u8, doc: "Four bytes each, with five words more." }
    size: { type: length<u16+2>, doc: "The bytes from here on." }
    kind: { type: "tag<string[1]>", doc: "Which message." }
    sum: { type: "check<u32, crc32>", doc: "The sum of all that follows." }
  tail:
    end: { type: u8, value: 0x7e, doc: "The end." }

types:
  Item:
    doc: One of several kinds of items.
    union: u16
    unknown: keep
    size: u8+3
    cases:
      Name: { tag: 1, doc: "A name.", fields: { name: { type: string<rest>, example: ann, doc: "The name." } } }
      Age: { tag: 2, doc: "An age.", fields: { age: { type: u8, example: 40, doc: "In years." } } }
      None: { tag: 300, doc: "Nothing." }
  Name: { type: string<zero>, length: 1..9, example: ann, doc: "A name." }
  Point:
    doc: A point.
    struct: { x: { type: i16, example: 1, doc: "Right." }, y: { type: i16, example: -1, doc: "Up." } }
  Note:
    doc: Has a length and a sum of its own.
    struct:
      length: { type: length<u8>, doc: "The bytes behind it." }
      sum: { type: "check<u32, crc32>", doc: "The sum of all that follows." }
      text: { type: string<rest>, example: hello, doc: "A text." }
  Pair:
    doc: Two things of one size.
    struct:
      count: { type: u8, doc: "How many there are of both." }
      names: { type: "list<count, string<u8>>", example: [a, b], doc: "Names." }
      ages: { type: "list<count, u8>", example: [1, 2], doc: "Ages." }

messages:
  client:
    Options:
      tag: O
      doc: Its options fill whole words.
      fields:
        options: { type: bytes<words*4+4>, example: { hex: 01 02 03 04 }, doc: "Some bytes." }
        items: { type: "list<rest, Item>", doc: "The items." }
    Stops:
      tag: S
      doc: Everything ends with a zero.
      fields:
        name: Name
        names: { type: "list<zero, Name>", example: [ann, bob], doc: "Names." }
        raw: { type: bytes<zero>, example: { hex: 01 02 }, doc: "Bytes." }
        align: { type: align<4>, doc: "Up to a multiple of four." }
        rest: { type: bytes<rest>, example: x, doc: "The rest." }
    Sized:
      tag: Z
      doc: Lengths around values.
      fields:
        note: { type: "sized<u16, Note>", doc: "A note." }
        pair: Pair
        pointSize: { type: u8, doc: "The bytes of a point." }
        points: { type: "list<u8, sized<pointSize, Point>>", doc: "Points." }
        block: { type: "sized<u8, Point>", inline: true }
