# The long form of the last release. `hawser release` writes it. Keep it under version control, and do not edit it.
protocol: library
doc: A service without an edition, whose log breaks the rules that format 6 has for all services.
versions:
  1: { status: frozen, packing: byte, doc: "-" }
  2: { status: frozen, packing: byte, doc: "-" }
frame: { version: u16, tag: u16 }
systemTables: { since: 1 }
types:
  BooksRow:
    doc: "-"
    struct:
      id: { type: u53, example: 1, doc: "-" }
      title: { type: string<v32>, example: text, doc: "-" }
      tags: { type: "list<v32, string<v32>>", since: 2, default: [ new ], ignorable: true, example: [ text ], doc: "-" }
  FinesRow:
    doc: "-"
    struct:
      euros: { type: f64, removed: 2, elsewhere: absent, example: 1, doc: "-" }
      id: { type: u53, example: 1, doc: "-" }
      cents: { type: i53, since: 2, elsewhere: absent, example: 1, doc: "-" }
  NotesRow:
    doc: "-"
    struct:
      count: { type: i53, example: 1, doc: "-" }
      text: { type: string<v32>, example: text, doc: "-" }
  ShelvesRow:
    doc: "-"
    struct:
      id: { type: u53, example: 1, doc: "-" }
      label: { type: string<v32>, removed: 2, elsewhere: absent, ignorable: true, example: text, doc: "-" }
      name: { type: string<v32>, since: 2, default: "", ignorable: true, example: text, doc: "-" }
tables:
  books: { tag: 16718, row: BooksRow, key: [ id ], doc: "-" }
  fines: { tag: 109, row: FinesRow, key: [ id ], doc: "-" }
  notes: { tag: 5553, row: NotesRow, key: [ text ], doc: "-" }
  shelves: { tag: 6265, row: ShelvesRow, key: [ id ], doc: "-" }
messages:
  command:
    Buy:
      tag: 20255
      doc: "-"
      fields:
        title: { type: string<v32>, example: text, doc: "-" }
    CountTags:
      tag: 11707
      doc: "-"
    Draw:
      tag: 10121
      doc: "-"
    Note:
      tag: 16842
      doc: "-"
      fields:
        text: { type: string<v32>, example: text, doc: "-" }
    Queue:
      tag: 23343
      doc: "-"
      fields:
        text: { type: string<v32>, example: text, doc: "-" }
    Scan:
      tag: 4302
      doc: "-"
      fields:
        reads: { type: i53, example: 1, doc: "-" }
  result:
    BuyResult:
      tag: 27313
      doc: "-"
      fields:
        id: { type: u53, example: 1, doc: "-" }
        workId: { type: u53, example: 1, doc: "-" }
    CountTagsResult:
      tag: 6260
      doc: "-"
      fields:
        count: { type: i53, example: 1, doc: "-" }
    DrawResult:
      tag: 15595
      doc: "-"
      fields:
        isDrawn: { type: bool, example: true, doc: "-" }
    NoteResult:
      tag: 820
      doc: "-"
    QueueResult:
      tag: 9840
      doc: "-"
    ScanResult:
      tag: 12265
      doc: "-"
      fields:
        found: { type: i53, example: 1, doc: "-" }
  work:
    Bind:
      tag: 11390
      doc: "-"
      fields:
        text: { type: string<v32>, example: text, doc: "-" }
  workResult:
    BindResult:
      tag: 27068
      doc: "-"
flows:
  bind: { ask: Bind, answer: [ BindResult ] }
  buy: { ask: Buy, answer: [ BuyResult ] }
  countTags: { ask: CountTags, answer: [ CountTagsResult ] }
  draw: { ask: Draw, answer: [ DrawResult ] }
  note: { ask: Note, answer: [ NoteResult ] }
  queue: { ask: Queue, answer: [ QueueResult ] }
  scan: { ask: Scan, answer: [ ScanResult ] }
shortForm:
  format: 1
  migrations:
    nameShelves: { table: shelves, since: 2 }
    tagBooks: { table: books, since: 2 }
  conversions:
    toCents: { since: 2, sites: [ { owner: FinesRow, from: [ euros ], to: [ cents ] } ] }
  records:
    1:
      layouts:
        command 10121 Draw: [ [ (tag), u16be ] ]
        command 11707 CountTags: [ [ (tag), u16be ] ]
        command 16842 Note: [ [ (tag), u16be ], [ text, string<v32> ] ]
        command 20255 Buy: [ [ (tag), u16be ], [ title, string<v32> ] ]
        command 23343 Queue: [ [ (tag), u16be ], [ text, string<v32> ] ]
        command 4302 Scan: [ [ (tag), u16be ], [ reads, i53be ] ]
        result 12265 ScanResult: [ [ (tag), u16be ], [ found, i53be ] ]
        result 15595 DrawResult: [ [ (tag), u16be ], [ isDrawn, bool8 ] ]
        result 27313 BuyResult: [ [ (tag), u16be ], [ id, u53be ], [ workId, u53be ] ]
        result 6260 CountTagsResult: [ [ (tag), u16be ], [ count, i53be ] ]
        result 820 NoteResult: [ [ (tag), u16be ] ]
        result 9840 QueueResult: [ [ (tag), u16be ] ]
        row 109 fines: [ [ (tag), u16be ], [ euros, f64be ], [ id, u53be ] ]
        row 16718 books: [ [ (tag), u16be ], [ id, u53be ], [ title, string<v32> ] ]
        row 5553 notes: [ [ (tag), u16be ], [ count, i53be ], [ text, string<v32> ] ]
        row 6265 shelves: [ [ (tag), u16be ], [ id, u53be ], [ label, string<v32> ] ]
        work 11390 Bind: [ [ (tag), u16be ], [ text, string<v32> ] ]
        workResult 27068 BindResult: [ [ (tag), u16be ] ]
    2:
      changes: [ { kind: migration, name: nameShelves, table: 6265, fills: all }, { kind: migration, name: tagBooks, table: 16718, fills: all }, { kind: conversion, name: toCents, fields: [ FinesRow.cents from euros ] } ]
      layouts:
        row 109 fines: [ [ (tag), u16be ], [ id, u53be ], [ cents, i53be ] ]
        row 16718 books: [ [ (tag), u16be ], [ id, u53be ], [ title, string<v32> ], [ tags, list<v32> ], [ "tags[]", string<v32> ] ]
        row 6265 shelves: [ [ (tag), u16be ], [ id, u53be ], [ name, string<v32> ] ]
  guardedSince: 2
