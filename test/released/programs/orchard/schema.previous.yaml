# The long form of the last release. `hawser release` writes it. Keep it under version control, and do not edit it.
protocol: orchard
doc: A service with what format 6 of the log keeps.
versions:
  1: { status: frozen, packing: byte, doc: "-" }
frame: { version: u16, tag: u16 }
systemTables: { since: 1 }
caller: Claims
types:
  Claims:
    doc: "-"
    struct:
      team: { type: string<v32>, length: ..40, example: text, doc: "-" }
  Crate:
    doc: "-"
    struct:
      id: { type: u53, example: 1, doc: "-" }
      kilos: { type: f64, finite: true, example: 1, doc: "-" }
      tag: { type: string<v32>, example: text, doc: "-" }
      tree: { type: string<v32>, example: text, doc: "-" }
  TreesRow:
    doc: "-"
    struct:
      name: { type: string<v32>, example: text, doc: "-" }
tables:
  crates: { tag: 1162, row: Crate, key: [ id ], doc: "-" }
  trees: { tag: 23473, row: TreesRow, key: [ name ], doc: "-" }
messages:
  command:
    Pick:
      tag: 19507
      doc: "-"
      fields:
        tree: { type: string<v32>, example: text, doc: "-" }
    Spoil:
      tag: 26336
      doc: "-"
  result:
    PickResult:
      tag: 9048
      doc: "-"
      fields:
        id: { type: u53, example: 1, doc: "-" }
        tag: { type: string<v32>, example: text, doc: "-" }
    SpoilResult:
      tag: 5504
      doc: "-"
  query:
    Crates:
      tag: 18965
      doc: "-"
      fields:
        cursor: { type: string<v32>?, example: text, doc: The next of the page before. Leave it out for the first page. }
        limit: { type: i53?, range: 1.., example: 1, doc: "The most rows. Default: 20." }
        until: { type: string<v32>?, example: text, doc: "For live lists: a cursor or end, up to which the page goes." }
  queryResult:
    CratesResult:
      tag: 21518
      doc: "-"
      fields:
        next: { type: string<v32>?, example: text, doc: "The cursor of the next page, if there is one. A page with it may be short or empty." }
        rows: { type: "list<v32, Crate>", doc: The rows of this page. }
        split: { type: string<v32>?, example: text, doc: "For live lists: the cursor at which to divide a page that has grown." }
  work:
    Weigh:
      tag: 7396
      doc: "-"
      fields:
        crates: { type: "list<v32, u53>", example: [ 1 ], doc: "-" }
  workResult:
    WeighResult:
      tag: 27601
      doc: "-"
      fields:
        count: { type: i53, range: 1..9, example: 1, doc: "-" }
flows:
  crates: { ask: Crates, answer: [ CratesResult ] }
  pick: { ask: Pick, answer: [ PickResult ] }
  spoil: { ask: Spoil, answer: [ SpoilResult ] }
  weigh: { ask: Weigh, answer: [ WeighResult ] }
shortForm:
  format: 1
  records:
    1:
      layouts:
        callerClaims 1 ClaimsOfCaller: [ [ (tag), u16be ], [ claims.team, string<v32> ] ]
        command 19507 Pick: [ [ (tag), u16be ], [ tree, string<v32> ] ]
        command 26336 Spoil: [ [ (tag), u16be ] ]
        query 18965 Crates: [ [ (tag), u16be ], [ cursor, optional<bool8> ], [ cursor?, string<v32> ], [ limit, optional<bool8> ], [ limit?, i53be ], [ until, optional<bool8> ], [ until?, string<v32> ] ]
        queryResult 21518 CratesResult: [ [ (tag), u16be ], [ next, optional<bool8> ], [ next?, string<v32> ], [ rows, list<v32>, { types: [ Crate ] } ], [ "rows[].id", u53be ], [ "rows[].kilos", f64be ], [ "rows[].tag", string<v32> ], [ "rows[].tree", string<v32> ], [ split, optional<bool8> ], [ split?, string<v32> ] ]
        result 5504 SpoilResult: [ [ (tag), u16be ] ]
        result 9048 PickResult: [ [ (tag), u16be ], [ id, u53be ], [ tag, string<v32> ] ]
        row 1162 crates: [ [ (tag), u16be ], [ id, u53be ], [ kilos, f64be ], [ tag, string<v32> ], [ tree, string<v32> ] ]
        row 23473 trees: [ [ (tag), u16be ], [ name, string<v32> ] ]
        work 7396 Weigh: [ [ (tag), u16be ], [ crates, list<v32> ], [ "crates[]", u53be ] ]
        workResult 27601 WeighResult: [ [ (tag), u16be ], [ count, i53be ] ]
  checkedSince: 1
