protocol: rare
doc: What the schemas of real protocols leave out.

frame:
  byteOrder: little
  head:
    kind: { type: tag<u8>, doc: "What the message is." }
    serial: { type: u16be, example: 7, doc: "Counts the messages." }
  tail:
    sum: { type: "check<u32, sumOfBytes, serial>", doc: "Protects the message." }

functions: ./rare-functions.ts

types:
  Label: { type: "string[6]", example: ab, doc: "A short text." }

  Pair:
    doc: Two numbers.
    struct:
      left: { type: z32, example: -3, doc: "The left one." }
      right: { type: i24, example: -70000, doc: "The right one." }

  Size: { type: u8, longer: [u16, none], example: 200, doc: "A size of up to two bytes." }

messages:
  any:
    Rare:
      tag: [1, 2]
      doc: Has one of each.
      fields:
        small: { type: u3, example: 5, doc: "Three bits." }
        rest: { type: u5, example: 1, doc: "The others." }
        label: Label
        code: { type: "bytes[4]", fill: 32, example: abcd, doc: "Ends with spaces." }
        three: { type: "list[3, u8]", example: [1, 2, 3], doc: "Three numbers." }
        count: { type: u8, doc: "How many names and ages." }
        names: { type: "list<count, Label>", doc: "The names." }
        ages: { type: "list<count, Pair>", doc: "The ages." }
        words: { type: u4, doc: "The length of the options, in words of four bytes." }
        version: { type: u4, value: 2, doc: "Always 2." }
        options: { type: bytes<words*4>, example: { hex: 01 02 03 04 }, doc: "Options." }
        text: { type: "null<0, string<u8+1>>", example: hello, doc: "A text or null." }
        big: { type: z64, example: -5, doc: "A large number." }
        padding: { type: align<4>, doc: "Zeros." }
        size: { type: Size, doc: "A size." }

    Empty: { tag: 3, doc: "Has no fields." }
