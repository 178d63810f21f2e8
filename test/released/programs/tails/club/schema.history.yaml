# The long form of the last release. `hawser release` writes it. Keep it under version control, and do not edit it.
protocol: club
doc: A service of edition 1 whose second release has no migration, and fills its new field in versionChanged.
versions:
  1: { status: frozen, packing: byte, doc: "-" }
  2: { status: frozen, packing: byte, doc: "-" }
frame: { version: u16, tag: u16 }
systemTables: { since: 1 }
strict: { since: 1 }
caller: Claims
types:
  Claims:
    doc: "-"
    struct:
      name: { type: string<v32>, length: ..40, example: text, doc: "-" }
  MembersRow:
    doc: "-"
    struct:
      id: { type: u53, example: 1, doc: "-" }
      rank: { type: i53, since: 2, default: 0, ignorable: true, example: 1, doc: "-" }
  RanksRow:
    doc: "-"
    struct:
      id: { type: u53, example: 1, doc: "-" }
      seen: { type: i53, example: 1, doc: "-" }
tables:
  members: { tag: 5970, row: MembersRow, key: [ id ], doc: "-" }
  ranks: { tag: 28101, row: RanksRow, key: [ id ], doc: "-" }
messages:
  command:
    Join:
      tag: 26505
      doc: "-"
  result:
    JoinResult:
      tag: 10982
      doc: "-"
      fields:
        id: { type: u53, example: 1, doc: "-" }
flows:
  join: { ask: Join, answer: [ JoinResult ] }
shortForm:
  format: 1
  records:
    1:
      layouts:
        callerClaims 1 ClaimsOfCaller: [ [ (tag), u16be ], [ claims.name, string<v32> ] ]
        command 26505 Join: [ [ (tag), u16be ] ]
        result 10982 JoinResult: [ [ (tag), u16be ], [ id, u53be ] ]
        row 28101 ranks: [ [ (tag), u16be ], [ id, u53be ], [ seen, i53be ] ]
        row 5970 members: [ [ (tag), u16be ], [ id, u53be ] ]
    2:
      layouts:
        row 5970 members: [ [ (tag), u16be ], [ id, u53be ], [ rank, i53be ] ]
  guardedSince: 2
