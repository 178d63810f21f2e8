# C030-flag-that-nothing-uses-any-more.yaml:60:9 note C020 deleted: version 2: Action.Power.level is deleted
#    |
# 60 |         fields:
#    |         ^^^^^^
#
# C030-flag-that-nothing-uses-any-more.yaml:61:11 C030 renamed: version 1: Action.Power.isOn is now part of the message, because no field of another version uses it any more
#    |
# 61 |           isOn: { type: bool, doc: "Whether it shines." }
#    |           ^^^^ put that field back, or allow it with --allow-source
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
