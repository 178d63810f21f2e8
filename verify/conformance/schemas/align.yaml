protocol: aligned
doc: Padding behind numbers of varying length.
versions: { 1: { status: draft, packing: byte, doc: "The only one." } }
frame: { tag: u8 }
types:
  Padded:
    doc: A text with padding.
    struct:
      text: { type: string<v32>, example: a, doc: "A text." }
      gap: { type: align<8>, doc: "Up to a multiple of eight." }

messages:
  one:
    Texts:
      tag: 1
      doc: The length of each text has its own length.
      fields:
        items: { type: "list<v32, string<v32>>", example: [a], doc: "Texts." }
        gap: { type: align<4>, doc: "Up to a multiple of four." }
        last: { type: u8, example: 1, doc: "The end." }
    Inside:
      tag: 2
      doc: The padding belongs to what the length counts.
      fields:
        padded: { type: "sized<u16, Padded>", doc: "Padding inside." }
        last: { type: u8, example: 1, doc: "The end." }
