# yaml-language-server: $schema=../../../schema/meta-schema.json
protocol: chosennull
doc: A field that is a number or a text that can be null, so that a spoiled message has a number where Go has a pointer to a text, or a slice.

frame: { tag: u8 }

types:
  Point: { doc: "A struct.", struct: { x: { type: u8, example: 1, doc: "A number." } } }

messages:
  report:
    Either:
      tag: 1
      doc: Has one of two types.
      fields:
        kind: { type: u8, example: 1, doc: "Chooses the type." }
        one: { type: "null<-1, string<i16>>", by: kind, cases: { "128..255": u32 }, example: a, doc: "A text or a number." }
    Several:
      tag: 2
      doc: Has a number or a list.
      fields:
        kind: { type: u8, example: 1, doc: "Chooses the type." }
        one: { type: u16, by: kind, cases: { "..127": "list<u8, u32>" }, example: 7, doc: "A number or a list." }
    Wrapped:
      tag: 3
      doc: Has a number, or a struct after a length.
      fields:
        kind: { type: u8, example: 1, doc: "Chooses the type." }
        one:
          type: u32
          by: kind
          cases: { "..63": "null<0, sized<u8, Point>>", 64..127: "sized<v32, Point>", 128..191: "sized<u16, sized<u8, Point>>" }
          example: 7
          doc: A number or a struct.
