# field-without-doc.yaml:20:9 L002 missing doc: "count" has no doc, only the type u32
#    |
# 20 |         count: { type: u32, example: 7 }
#    |         ^^^^^ add a doc, or give the type a name that has one

protocol: bad
doc: A protocol.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame: { tag: u8 }
types:
  Id: { type: u32, example: 7, doc: "A number." }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        id: Id
        count: { type: u32, example: 7 }
