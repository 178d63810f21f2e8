# Shrunk schemas that once broke a law, each under a description. `npm run verify -- schemas --shrink` prints such entries.

an own function refuses the example of its case:
  frame: { tag: u8 }
  functions: ./own-functions.ts
  types:
    Digits: { type: function<digits>, example: ab, doc: d }
    Byte: { type: u8, example: 1, doc: d }
  messages:
    m:
      M:
        tag: 1
        doc: d
        fields:
          kind: { type: string<u8>, example: ab, doc: d }
          value: { type: Digits, by: kind, cases: { ab: "sized<i16, Byte>" }, doc: d }

a length is around a list whose elements can take no bytes:
  frame: { tag: u8 }
  functions: ./own-functions.ts
  types: {}
  messages:
    m:
      M:
        tag: 1
        doc: d
        fields:
          items: { type: "sized<u53, list<u8, function<digits>>>", example: ["12", "12"], doc: d }

a length that can be invalid comes before a number:
  frame: { tag: u8 }
  types:
    Sized: { doc: d, struct: { size: { type: length<u53>, doc: d }, value: { type: u32, example: 1, doc: d } } }
  messages:
    m:
      M: { tag: 1, doc: d, fields: { sized: { type: Sized, doc: d } } }

a struct with a constant may start inside a byte:
  frame: {}
  types:
    Inner:
      doc: d
      struct:
        zero: { type: i8, value: 0, doc: d }
        value: { type: u16, example: 1, doc: d }
        count: { type: u8, doc: d }
        items: { type: "list<count, u8>", example: [1], doc: d }
  messages:
    m:
      M:
        doc: d
        fields:
          few: { type: u3, doc: d }
          bits: { type: "list<few, i5>", example: [1], doc: d }
          inner: { type: Inner, doc: d }
          fill: { type: align<1>, doc: d }

floats are finite and texts have limits in characters, wherever they stand:
  versions: { 1: { status: draft, packing: byte, doc: d }, 2: { status: draft, packing: byte, doc: d } }
  frame: { version: u8, tag: u8 }
  types:
    Price: { type: f64, finite: true, example: 1.5, doc: d }
    Ratio: { type: f32, example: 1.5, doc: d }
    Name: { type: string<v32>, characters: 1..3, example: 日本語, doc: d }
  messages:
    m:
      Floats:
        tag: 1
        doc: d
        fields:
          price: Price
          ratio: { type: Ratio?, finite: true }
          any: { type: "list<u8, f64>", example: [1], doc: d }
          grid: { type: "list<u8, list<u8, f64>>", finite: true, example: [[1]], doc: d }
          byName: { type: "map<u8, Name, f32>", finite: true, example: { a: 1 }, doc: d }
          lenient: { type: f64, finite: true, check: encode, example: 1, doc: d }
          widened: { type: f64, before: { 2: { finite: true } }, example: 1, doc: d }
      Texts:
        tag: 2
        doc: d
        fields:
          name: { type: Name?, characters: 2.. }
          names: { type: "list<u8, Name>", doc: d }
          wide: { type: string<u8>, encoding: utf-16le, characters: 2..2, example: ab, doc: d }
          fixed: { type: "string[8]", characters: ..2, example: ab, doc: d }
          grown: { type: string<u8>, characters: ..4, before: { 2: { characters: 0.., length: ..4 } }, example: a, doc: d }

only one version has a required field:
  versions:
    "1": { status: draft, packing: byte, doc: d }
    "2": { status: draft, packing: byte, doc: d }
  frame: { version: u16, tag: i8 }
  messages:
    m:
      M:
        tag: 1
        doc: d
        fields:
          added: { type: u8, since: 2, default: 1, example: 1, doc: d }
          required: { type: bool, since: 2, elsewhere: absent, doc: d }

a removed field is absent in spite of its default:
  versions:
    "1": { status: draft, packing: byte, doc: d }
    "2": { status: draft, packing: byte, doc: d }
    "3": { status: draft, packing: byte, doc: d }
  frame: { version: u8, tag: u8 }
  messages:
    m:
      M:
        tag: 1
        doc: d
        fields:
          first: { type: u8, removed: 2, elsewhere: absent, default: 1, example: 1, doc: d }
          between: { type: u8, since: 2, removed: 3, elsewhere: absent, default: 1, example: 1, doc: d }

a stream gives the version of a header that has a length:
  frame:
    header:
      f1: { type: version<u8>, doc: d }
      f2: { type: length<i8>, doc: d }
  messages:
    m:
      M: { doc: d }

a struct before the tag gains a field, and the version shares a byte after the tag:
  versions: { 1: { status: draft, packing: byte, doc: d }, 2: { status: draft, packing: byte, doc: d } }
  frame:
    header:
      f1: S
      f2: { type: tag<u4>, doc: d }
      f3: { type: version<u4>, doc: d }
  types:
    S:
      doc: d
      struct:
        a: { type: u8, value: 0, removed: 2 }
        b: { type: u8, since: 2, default: 3, example: 4, doc: d }
  messages:
    m:
      M: { tag: 1, doc: d }

a value of an open enum has a substitute:
  versions: { 1: { status: draft, packing: byte, doc: d }, 2: { status: draft, packing: byte, doc: d } }
  frame: { version: u8, tag: u8 }
  types:
    Kind: { enum: u8, unknown: keep, doc: d, values: { A: { tag: 0, doc: d }, B: { tag: 1, since: 2, olderAs: A, doc: d } } }
  messages:
    m:
      M: { tag: 1, doc: d, fields: { kind: { type: Kind, doc: d } } }

a header ends inside of a byte of the trailer, before padding:
  frame:
    header:
      tag: { type: tag<u8>, doc: d }
      outer: { type: length<z32>, doc: d }
      high: { type: u6, example: 2, doc: d }
      inner: { type: length<u10-1>, doc: d }
      zero: { type: u7, value: 0, doc: d }
    trailer: { last: { type: i16, example: 0, doc: d } }
  types: {}
  messages:
    m:
      M: { tag: 1, doc: d, fields: { gap: { type: align<1>, doc: d }, value: { type: u8, example: 1, doc: d } } }
