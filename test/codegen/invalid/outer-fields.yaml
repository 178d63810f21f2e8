# outer-fields.yaml:56:75 P001 earlier field: Lacks contains Row in "row" (line 64), and has no "revision" before it
#    |
# 56 |   Row: { doc: "Needs a revision.", struct: { quality: { type: Cell, when: revision>=2 } } }
#    |                                                                           ^^^^^^^^^^^ add the field there, or use another type
#
# outer-fields.yaml:58:73 P011 outer field: Cells uses the "columns" from outside of Page, which has this one too
#    |
# 58 |   Page: { doc: "Has a field of that name too.", struct: { cells: Cells, columns: Cell } }
#    |                                                                         ^^^^^^^ rename one of them
#
# outer-fields.yaml:59:77 P001 earlier field: Typo has no field "revison" before this one
#    |
# 59 |   Typo: { doc: "Misspells a field.", struct: { quality: { type: Cell, when: revison=2 } } }
#    |                                                                             ^^^^^^^^^ did you mean "revision"?
#
# outer-fields.yaml:65:58 P011 outer field: Row uses "revision", which is Wide here and Cell on line 63
#    |
# 65 |     Other: { tag: 3, doc: "Has another type.", fields: { revision: Wide, row: Row } }
#    |                                                          ^^^^^^^^ give both the same type
#
# outer-fields.yaml:66:59 P011 outer field: Row uses "revision", which can be absent
#    |
# 66 |     Perhaps: { tag: 4, doc: "Has it at times.", fields: { revision: Cell?, row: Row } }
#    |                                                           ^^^^^^^^ refer to a field that is always present
#
# outer-fields.yaml:67:56 P011 outer field: Cells uses "columns", which is not part of the message
#    |
# 67 |     Fixed: { tag: 5, doc: "Has a constant.", fields: { columns: { type: u8, value: 2 }, page: Page } }
#    |                                                        ^^^^^^^ refer to a plain field
#
# outer-fields.yaml:73:36 P002 earlier field: "hasName" is not in every value of "flags"
#    |
# 73 |         first: { type: Cell, when: flags.hasName }
#    |                                    ^^^^^^^^^^^^^ refer to a field that is always present, and that the program sets
#
# outer-fields.yaml:74:37 P001 earlier field: "flags" has no field "hasNam"
#    |
# 74 |         second: { type: Cell, when: flags.hasNam }
#    |                                     ^^^^^^^^^^^^ did you mean "hasName"?
#
# outer-fields.yaml:75:36 P001 earlier field: "first" has no field "size"
#    |
# 75 |         third: { type: Cell, when: first.size }
#    |                                    ^^^^^^^^^^ only a struct without inline has fields of its own
#
# outer-fields.yaml:75:36 P002 earlier field: "first" can be absent, so other fields cannot depend on it
#    |
# 75 |         third: { type: Cell, when: first.size }
#    |                                    ^^^^^^^^^^ refer to a field that is always present
protocol: bad
doc: Types that cannot get the fields which they use.
frame: { tag: u8 }
types:
  Cell: { type: u8, example: 1, doc: "A number." }
  Wide: { type: u16, example: 1, doc: "A greater number." }
  Row: { doc: "Needs a revision.", struct: { quality: { type: Cell, when: revision>=2 } } }
  Cells: { type: "list<columns, Cell>", doc: "Needs a count." }
  Page: { doc: "Has a field of that name too.", struct: { cells: Cells, columns: Cell } }
  Typo: { doc: "Misspells a field.", struct: { quality: { type: Cell, when: revison=2 } } }
  Flags: { doc: "Uses its flag itself.", struct: { hasName: bool, name: { type: Cell, when: hasName } } }
messages:
  client:
    Good: { tag: 1, doc: "Has it.", fields: { revision: Cell, row: Row, typo: Typo } }
    Lacks: { tag: 2, doc: "Lacks it.", fields: { row: Row, revision: Cell } }
    Other: { tag: 3, doc: "Has another type.", fields: { revision: Wide, row: Row } }
    Perhaps: { tag: 4, doc: "Has it at times.", fields: { revision: Cell?, row: Row } }
    Fixed: { tag: 5, doc: "Has a constant.", fields: { columns: { type: u8, value: 2 }, page: Page } }
    Members:
      tag: 6
      doc: Names fields of a struct.
      fields:
        flags: Flags
        first: { type: Cell, when: flags.hasName }
        second: { type: Cell, when: flags.hasNam }
        third: { type: Cell, when: first.size }
