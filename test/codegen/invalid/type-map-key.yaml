# type-map-key.yaml:19:32 T003 map key: a key of a map is a string, or an alias of one
#    |
# 19 |         map: { type: "map<u16, Id, Id>", doc: "By number." }
#    |                                ^^ for other keys write list<L, Entry>, where the struct Entry has a key and a value: the bytes are the same

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8 }
types:
  Id: { type: u32, example: 7, doc: "A number." }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        map: { type: "map<u16, Id, Id>", doc: "By number." }
