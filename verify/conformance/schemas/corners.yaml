protocol: corners
doc: What Python has to say in its own way.
versions:
  1: { status: draft, packing: byte, wire: 4, doc: "Four." }
  2: { status: draft, packing: byte, wire: 5, doc: "Five." }
frame: { magic: "c\"\\", version: u16, tag: u8, tail: { end: { type: u8, value: 255 } } }
types:
  Kind: { doc: "K.", enum: u8, values: { One: { tag: 1, doc: "1." }, None: { tag: 2, doc: "2." } } }
  Sequence: { doc: "A type with a name that Python's annotations need.", struct: { has: bool, type: { type: u8, when: has, example: 1, doc: "T." } } }
  Text: { type: "null<-1, string<i16>>", example: a, doc: "A text or null." }
  Word: { type: string<u8>, pattern: "[$a-z]+\\d?", example: a1, doc: "A short word, which ends with a digit or not." }
messages:
  client:
    Zoom:
      tag: 1
      doc: "Docs with \"\"\", a \\ and 'quotes'"
      fields:
        bytes: { type: bytes<u8>, example: a, doc: "Has the name of a type." }
        maybe: { type: Text?, doc: "A text, null, or nothing." }
        year: { type: "null<0, u16>?", example: 1, doc: "A year, null, or nothing." }
        numbers: { type: "null<255, list<u8, u8>>?", example: [1], doc: "Numbers, null, or nothing." }
        lambda: { type: f32, example: 0.5, doc: "A keyword." }
        count: u8
        first: { type: "list<count, u8>", example: [1], doc: "A." }
        second: { type: "list<count, u16>", example: [1], doc: "B." }
        kind: Kind
        one: { type: u8, when: kind=None, example: 1, doc: "A." }
        other: { type: u8, by: kind, cases: { None: u16 }, example: 1, doc: "B." }
        sequence: Sequence
        words: { type: "map<u8, Word, Word>", example: { a: b }, doc: "Words." }
        last: { type: string<u8>, example: a, doc: "The last field of version 1." }
        later: { type: u8, since: 2, default: 3, example: 1, doc: "A number." }
    Empty: { tag: 2, doc: "Nothing." }
