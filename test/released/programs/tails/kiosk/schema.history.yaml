# The long form of the last release. `hawser release` writes it. Keep it under version control, and do not edit it.
protocol: kiosk
doc: A service without an edition. Its unreleased changes remove one field, and replace another by a migration.
versions:
  1: { status: frozen, packing: byte, doc: "-" }
frame: { version: u16, tag: u16 }
systemTables: { since: 1 }
types:
  SalesRow:
    doc: "-"
    struct:
      id: { type: u53, example: 1, doc: "-" }
      price: { type: string<v32>, example: text, doc: "-" }
      remark: { type: string<v32>, example: text, doc: "-" }
tables:
  sales: { tag: 23905, row: SalesRow, key: [ id ], doc: "-" }
messages:
  command:
    Sell:
      tag: 18370
      doc: "-"
      fields:
        euros: { type: i53, example: 1, doc: "-" }
        remark: { type: string<v32>, example: text, doc: "-" }
  result:
    SellResult:
      tag: 4849
      doc: "-"
      fields:
        id: { type: u53, example: 1, doc: "-" }
        remark: { type: string<v32>, example: text, doc: "-" }
flows:
  sell: { ask: Sell, answer: [ SellResult ] }
shortForm:
  format: 1
  records:
    1:
      layouts:
        command 18370 Sell: [ [ (tag), u16be ], [ euros, i53be ], [ remark, string<v32> ] ]
        result 4849 SellResult: [ [ (tag), u16be ], [ id, u53be ], [ remark, string<v32> ] ]
        row 23905 sales: [ [ (tag), u16be ], [ id, u53be ], [ price, string<v32> ], [ remark, string<v32> ] ]
