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
