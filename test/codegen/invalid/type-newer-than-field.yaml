# type-newer-than-field.yaml:20:13 V008 availability: "id" exists in version 1, but its type Id only since version 2
#    |
# 20 |         id: Id
#    |             ^^ write since: 2 on the field, or an older one on the type

protocol: bad
doc: A protocol.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  Id: { type: u32, since: 2, example: 7, doc: "A number." }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        id: Id
