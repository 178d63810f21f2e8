# type-newer-than-case.yaml:18:26 V008 availability: version 1 uses Id here, which exists only since version 2
#    |
# 18 |   Ids: { type: "list<u8, Id>", doc: "Some numbers." }
#    |                          ^^ write an older since on the type
#
# type-newer-than-case.yaml:26:50 V008 availability: version 1 uses Id here, which exists only since version 2
#    |
# 26 |         value: { type: u8, by: kind, cases: { 2: Id }, example: 1, doc: "Is chosen." }
#    |                                                  ^^ write an older since on the type
protocol: bad
doc: A protocol.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  Id: { type: u32, since: 2, example: 7, doc: "A number." }
  Ids: { type: "list<u8, Id>", doc: "Some numbers." }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        kind: { type: u8, example: 1, doc: "Decides." }
        value: { type: u8, by: kind, cases: { 2: Id }, example: 1, doc: "Is chosen." }
        ids: Ids
