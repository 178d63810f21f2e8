# C002-old-flag-or-count-of-a-new-field.yaml:80:11 C002 narrower: version 1: Action.Power.isOn is no longer part of the message and must be false, because a field of another version uses it
#    |
# 80 |           isOn: { type: bool, doc: "Whether it shines." }
#    |           ^^^^ write when: isOn=true at that field, which leaves the flag in the message
#
# C002-old-flag-or-count-of-a-new-field.yaml:81:11 note C011 new field: version 2: field Action.Power.level is new, and null in older versions
#    |
# 81 |           level: { type: Cell, when: isOn, since: 2, default: null }
#    |           ^^^^^
#
# C002-old-flag-or-count-of-a-new-field.yaml:85:7 C002 narrower: version 1: Second.isOn is no longer part of the message and must be false, because a field of another version uses it
#    |
# 85 |       isOn: { type: bool, doc: "Whether it shines." }
#    |       ^^^^ write when: isOn=true at that field, which leaves the flag in the message
#
# C002-old-flag-or-count-of-a-new-field.yaml:86:7 note C011 new field: version 2: field Second.level is new, and null in older versions
#    |
# 86 |       level: { type: Cell, when: isOn, since: 2, default: null }
#    |       ^^^^^
#
# C002-old-flag-or-count-of-a-new-field.yaml:96:16 C002 narrower: version 1: client.Set.count is no longer part of the message and must be 0, because a field of another version uses it
#    |
# 96 |         count: Cell
#    |                ^^^^ give that field a length or count of its own
#
# C002-old-flag-or-count-of-a-new-field.yaml:97:9 note C011 new field: version 2: field client.Set.cells is new, and [] in older versions
#    |
# 97 |         cells: { type: "list<count, Cell>", since: 2, default: [], doc: "Some numbers." }
#    |         ^^^^^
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
          level: { type: Cell, when: isOn, since: 2, default: null }
  Second:
    doc: No example has this type.
    struct:
      isOn: { type: bool, doc: "Whether it shines." }
      level: { type: Cell, when: isOn, since: 2, default: null }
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
        cells: { type: "list<count, Cell>", since: 2, default: [], doc: "Some numbers." }
