# C002-old-flag-that-stays-is-fine.yaml:61:11 note C011 new field: version 2: field Action.Power.level is new, and null in older versions
#    |
# 61 |           level: { type: Cell, when: isOn=true, since: 2, default: null }
#    |           ^^^^^
#
# C002-old-flag-that-stays-is-fine.yaml:66:7 note C011 new field: version 2: field Second.level is new, and null in older versions
#    |
# 66 |       level: { type: Cell, when: isOn=true, since: 2, default: null }
#    |       ^^^^^
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  Cell: { type: u8, example: 2, doc: "A number." }
  Action:
    doc: What to do.
    union: u8
    cases:
      Reset: { tag: 0, doc: "Resets." }
      Power:
        tag: 1
        doc: Switches.
        fields:
          isOn: { type: bool, doc: "Whether it shines." }
  Second:
    doc: No example has this type.
    struct:
      isOn: { type: bool, doc: "Whether it shines." }
messages:
  client:
    Set:
      tag: 1
      doc: Sets a lamp.
      fields:
        action: Action
        kind: Cell
        chosen: { type: Second, by: kind, cases: { 2: Cell }, doc: "Depends on the kind." }
        count: Cell
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  Cell: { type: u8, example: 2, doc: "A number." }
  Action:
    doc: What to do.
    union: u8
    cases:
      Reset: { tag: 0, doc: "Resets." }
      Power:
        tag: 1
        doc: Switches.
        fields:
          isOn: { type: bool, doc: "Whether it shines." }
          level: { type: Cell, when: isOn=true, since: 2, default: null }
  Second:
    doc: No example has this type.
    struct:
      isOn: { type: bool, doc: "Whether it shines." }
      level: { type: Cell, when: isOn=true, since: 2, default: null }
messages:
  client:
    Set:
      tag: 1
      doc: Sets a lamp.
      fields:
        action: Action
        kind: Cell
        chosen: { type: Second, by: kind, cases: { 2: Cell }, doc: "Depends on the kind." }
        count: Cell
