protocol: sample
doc: Values for which JSON needs care, and frames with and without a length.

frame:
  maxSize: 32MiB
  headers:
    values: { kind: tag<u8> }
    counted:
      signature: { type: "bytes[2]", value: { hex: ca fe }, doc: "Begins each frame." }
      length: length<v32>
      reserved: { type: u8, value: 0, doc: "Stands after the length." }
      kind: tag<u8>
    open: { kind: tag<u8> }

types:
  Colour: { doc: "Of an item.", enum: u8, unknown: keep, values: { Red: { tag: 1, doc: "Like a rose." } } }
  Item: { doc: "A line of an order.", struct: { amount: { type: u16, range: 1..10, example: 1, doc: "How many." } } }

  Page:
    doc: Asks for some rows.
    struct:
      before: { type: u8?, example: 1, doc: "Absent for the first page." }
      owner: { type: "null<-1, string<i8>>?", example: a, doc: "Absent for all, null for those of nobody." }
      mode: { type: u8, example: 1, doc: "Unless it is 0 there is a limit." }
      limit: { type: u8, when: mode, example: 1, doc: "How many." }

  Tree:
    depth: 100
    doc: Contains itself.
    struct: { children: { type: "list<u8, Tree>", example: [], doc: "Below." } }

messages:
  values:
    Integer: { tag: 1, doc: "A small number.", fields: { value: { type: i32, example: 1, doc: "Any." } } }
    Wide: { tag: 2, doc: "A large number.", fields: { value: { type: u64, example: 1, doc: "Any." } } }
    Single: { tag: 3, doc: "A short float.", fields: { value: { type: f32, example: 1, doc: "Any." } } }
    Double: { tag: 4, doc: "A long float.", fields: { value: { type: f64, example: 1, doc: "Any." } } }
    Text: { tag: 5, doc: "A text with an end.", fields: { value: { type: string<zero>, example: a, doc: "Any." } } }
    Data: { tag: 6, doc: "Bytes with a length.", fields: { value: { type: bytes<u32>, example: a, doc: "Any." } } }
    Names: { tag: 7, doc: "A map.", fields: { value: { type: "map<u8, string<u8>, u8>", example: {}, doc: "Any." } } }
    Paint: { tag: 8, doc: "An enum.", fields: { value: Colour } }
    Order: { tag: 9, doc: "A list of structs.", fields: { value: { type: "list<u32, Item>", doc: "Any." } } }

    Lines:
      tag: 10
      doc: Many short texts.
      fields: { value: { type: "list<u32, string<u8>>", example: [a], doc: "Any." } }

    Grow: { tag: 11, doc: "A tree.", fields: { value: Tree } }
    Search: { tag: 12, doc: "Fields that can be absent.", fields: { value: Page } }

    Price:
      tag: 13
      doc: Depends on a text that its encoding lacks.
      fields:
        currency: { type: string<u8>, encoding: latin1, example: a, doc: "Any." }
        value: { type: u8, by: currency, cases: { "€": u16 }, example: 1, doc: "Any." }

  counted:
    Payload: { tag: 1, doc: "Any bytes.", fields: { value: { type: bytes<rest>, example: a, doc: "Any." } } }
    Flag: { tag: 2, doc: "One byte.", fields: { value: { type: bool, doc: "Any." } } }

  open:
    Rest: { tag: 1, doc: "Has no end.", fields: { value: { type: bytes<rest>, example: a, doc: "Any." } } }
