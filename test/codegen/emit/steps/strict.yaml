protocol: strict
doc: Numbers that can be unused, varints with limits, and other bytes that a decoder must check.

frame:
  header:
    keyLength: { type: u8, doc: "Only some messages have a key." }
    hasNote: { type: bit, doc: "Only some messages have a note." }
    kind: { type: tag<u7>, doc: "The message." }

types:
  Brief: { type: v32, bytesMax: 2, example: 1, doc: "At most two bytes." }
  Least: { type: z64, overlong: reject, example: -1, doc: "Only the shortest form." }
  Compact: { type: u8, longer: [u16, u32], overlong: reject, example: 1, doc: "Only the shortest form." }

  Cell:
    doc: A struct with a length that can be unused.
    struct:
      form: { type: u8, example: 1, doc: "Decides on the value." }
      size: { type: u8, doc: "The bytes of a text." }
      value: { by: form, cases: { 1: u16, 2: "string<size>" }, example: 7, doc: "No other form is valid." }

messages:
  any:
    Get:
      tag: 1
      doc: Uses the header.
      fields:
        key: { type: string<keyLength>, example: k, doc: "The key." }
        note: { type: u8, when: hasNote, example: 1, doc: "The note." }

    Raw: { tag: 2, doc: "Does not use the header.", fields: { data: { type: bytes<rest>, example: ab, doc: "All." } } }

    Reading:
      tag: 3
      doc: Has a length whose field can be absent.
      fields:
        status: { type: u8, example: 0, doc: "0 if there is a unit." }
        unitLength: { type: u8, doc: "The bytes of the unit." }
        unit: { type: string<unitLength>, when: status=0, example: hi, doc: "The unit." }
        data: { type: bytes<rest>, example: x, doc: "The rest." }

    Table:
      tag: 4
      doc: Has one width for its rows and its footer.
      fields:
        width: { type: u8, doc: "The bytes of a row." }
        rows: { type: "list<u8, sized<width, u16>>", example: [7], doc: "The rows." }
        footer: { type: bytes<width>, example: ab, doc: "One more row." }

    Rows:
      tag: 5
      doc: Has a width that only its rows use.
      fields:
        width: { type: u8, doc: "The bytes of a row." }
        rows: { type: "list<u8, sized<width, u16>>", example: [7], doc: "The rows." }

    Cells: { tag: 6, doc: "Has cells.", fields: { cells: { type: "list<u8, Cell>", doc: "The cells." } } }

    Names:
      tag: 7
      doc: Has texts of a fixed size.
      fields:
        name: { type: "string[4]", example: ab, doc: "Ends at its first zero." }
        parts: { type: "string[4]", terminator: none, example: "a\0b", doc: "Can contain zeros." }

    Varints:
      tag: 8
      doc: Has varints with limits.
      fields:
        brief: Brief
        least: Least
        compact: Compact
        text: { type: string<Brief>, example: a, doc: "Its length has at most two bytes." }

    Words:
      tag: 9
      doc: Has the reserved words of some language as names.
      fields:
        class: { type: u8, example: 1, doc: "Decides on others." }
        default: { type: u8, by: class, cases: { 2: "string<u8>" }, example: 2, doc: "A word." }
        new: { type: u8, doc: "A length." }
        function: { type: bytes<new>, example: a, doc: "A word." }
        arguments: { type: "list<u8, u8>", example: [1], doc: "A word." }
        interface: { type: u8, when: class=1, example: 3, doc: "A word." }
        "null": { type: u8?, example: 4, doc: "A word." }

    Ending:
      tag: 10
      doc: Can end early.
      fields:
        size: { type: u8, doc: "The bytes of the text." }
        text: { type: string<size>, when: size, example: a, doc: "Absent if its size is 0." }
        one: { type: u8, when: rest, example: 1, doc: "The first." }
        other: { type: u8, when: rest, example: 2, doc: "The second." }
        data: { type: bytes<rest>, example: a, doc: "Empty if the message ends earlier." }
