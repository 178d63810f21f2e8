# C001-fill-and-type-in-a-case.yaml:39:7 C001 wire: version 1: Step.size was i8 and is u8
#    |
# 39 |       size: { type: u8, example: 1, doc: Its size. }
#    |       ^^^^ put i8 back; frames carry no version, so add a new message with the new form
#
# C001-fill-and-type-in-a-case.yaml:46:9 C001 wire: version 1: client.Move.name was string[4] with fill 32 and is string[4] with fill 33
#    |
# 46 |         name: { type: "string[4]", fill: 33, example: a, doc: A name. }
#    |         ^^^^ put string[4] with fill 32 back; frames carry no version, so add a new message with the new form
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: The first. }
frame: { tag: u8 }
types:
  Step:
    doc: A step.
    struct:
      size: { type: i8, example: 1, doc: Its size. }
messages:
  client:
    Move:
      tag: 1
      doc: Moves.
      fields:
        name: { type: "string[4]", fill: 32, example: a, doc: A name. }
        kind: { type: u8, example: 1, doc: A kind. }
        how: { by: kind, cases: { 1: Step }, doc: How. }
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: The first. }
frame: { tag: u8 }
types:
  Step:
    doc: A step.
    struct:
      size: { type: u8, example: 1, doc: Its size. }
messages:
  client:
    Move:
      tag: 1
      doc: Moves.
      fields:
        name: { type: "string[4]", fill: 33, example: a, doc: A name. }
        kind: { type: u8, example: 1, doc: A kind. }
        how: { by: kind, cases: { 1: Step }, doc: How. }
