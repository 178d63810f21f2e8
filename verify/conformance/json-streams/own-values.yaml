protocol: own
doc: What only Rust has in its JSON and its readers of streams.
functions: ./own-values-functions.ts

frame:
  head: { size: length<u32>, kind: tag<u8> }

messages:
  packet:
    Data: { tag: 1, doc: "Any bytes.", fields: { value: { type: bytes<rest>, example: a, doc: "Any." } } }

    Chosen:
      tag: 2
      doc: Cases with different types, and cases with one type in two forms.
      fields:
        mode: { type: u8, example: 0, doc: "Decides." }
        value: { type: string<u8>, by: mode, cases: { 0: u48, 1: u64 }, example: 1, doc: "It depends." }

    Decoded: { tag: 4, doc: "Has the name of an associated type." }
    Own: { tag: 3, doc: "A value of a function.", fields: { value: { type: function<mixed>, example: a, doc: "Any." } } }
