protocol: samechoices
doc: Fields that choose among the same types. C and Rust give them one type, with the names of each.

frame: { tag: u8 }

types:
  Detail:
    doc: C names the types before the messages.
    struct:
      kind: { type: u8, example: 1, doc: "Which type." }
      value: { type: u8, by: kind, cases: { 1: string<u8> }, example: a, doc: "Any." }

messages:
  client:
    Alarm:
      tag: 1
      doc: Rust names the messages before the types.
      fields:
        kind: { type: u8, example: 1, doc: "Which type." }
        value: { type: u8, by: kind, cases: { 1: string<u8> }, example: a, doc: "Any." }
        detail: Detail

    Report:
      tag: 2
      doc: Comes later in both languages.
      fields:
        kind: { type: u8, example: 1, doc: "Which type." }
        value: { type: u8, when: kind, by: kind, cases: { 1: string<u8> }, example: a, doc: "Any." }
