protocol: notes
doc: A field that the first version lacks, and whose default is null.

versions:
  1: { status: frozen, packing: byte, doc: "Without the note." }
  2: { status: draft, packing: byte, doc: "With it." }

frame: { version: u8, tag: u8 }

messages:
  client:
    Remark:
      tag: 1
      doc: Can have a note.
      fields:
        note: { type: "null<-1, string<i8>>", since: 2, default: null, example: a, doc: "Is never absent." }
