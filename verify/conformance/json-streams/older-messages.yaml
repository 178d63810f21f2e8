protocol: older
doc: Messages of version 1 that the encoder of version 2 refuses.

versions:
  1: { status: frozen, packing: byte, doc: "The first." }
  2: { status: draft, packing: byte, doc: "Demands a field, and lists more tags." }

frame: { version: u8, tag: u8 }

types:
  Cell: { type: u8, range: ..9, example: 2, doc: "A number." }
  Option:
    doc: Keeps unknown cases.
    union: u8
    size: u8
    unknown: keep
    cases:
      Lasting: { tag: 1, doc: "In both versions." }
      New: { tag: 2, since: 2, doc: "Unknown in the first." }
      Old: { tag: 3, removed: 2, doc: "Unknown in the second." }

messages:
  client:
    Place:
      tag: 1
      doc: Has fields that the first version drops.
      fields:
        isExpress: { type: bool, doc: "Whether it costs more." }
        fee: { type: Cell, when: isExpress=true, since: 2, default: null, ignorable: true }
    Choose: { tag: 2, doc: "Has a union.", fields: { option: Option } }
    Late: { tag: 3, since: 2, doc: "Unlisted in the first version." }
    Early: { tag: 4, removed: 2, doc: "Unlisted in the second version." }
    Unlisted: { unknown: keep, doc: "Any other message." }
