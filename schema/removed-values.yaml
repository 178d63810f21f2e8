# yaml-language-server: $schema=./meta-schema.json
#
# The service's own schema may no longer describe these values, so they carry their types. The tokens are flat, so that any
# depth that a service allows fits.

protocol: removedvalues
doc: The values that `hawser dev` keeps for fields that a draft has removed.

versions:
  1: { status: frozen, packing: byte, doc: "The only format." }

frame:
  tag: u8
  byteOrder: big
  maxSize: 1GiB
  trailing: reject

types:
  Token:
    doc: A simple value, or the start of a list or record.
    union: u8
    cases:
      Absent: { tag: 1, doc: "An optional value that is missing." }
      Flag: { tag: 2, doc: "A boolean.", fields: { value: { type: bool, doc: "As handlers saw it." } } }
      Real: { tag: 3, doc: "A number.", fields: { value: { type: f64, example: 1.5, doc: "As handlers saw it." } } }
      Unsigned:
        tag: 4
        doc: A bigint from 0 on.
        fields: { value: { type: u64, example: 7, doc: "As handlers saw it." } }
      Signed:
        tag: 5
        doc: A negative bigint.
        fields: { value: { type: i64, example: -7, doc: "As handlers saw it." } }
      Text:
        tag: 6
        doc: A string.
        fields: { value: { type: string<u32>, example: hi, doc: "As handlers saw it." } }
      Octets:
        tag: 7
        doc: Bytes.
        fields: { value: { type: bytes<u32>, example: hi, doc: "As handlers saw it." } }
      Items:
        tag: 8
        doc: A list, whose items follow.
        fields:
          count: { type: u32, example: 0, doc: "The number of items." }
      Fields:
        tag: 9
        doc: A record or a map, whose values follow in the order of their names.
        fields:
          names: { type: "list<u32, string<u32>>", example: [], doc: "The names of its fields, or its keys." }

messages:
  file:
    RemovedValues:
      tag: 1
      doc: The whole file.
      fields:
        tokens: { type: "list<u32, Token>", doc: "One map from the keys of records to those records." }
