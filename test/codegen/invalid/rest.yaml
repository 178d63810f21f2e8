# rest.yaml:69:28 T005 rest: "first" reaches to the end of the frame, and "second" comes after it
#    |
# 69 |   Pair: { struct: { first: Tail, second: Tail }, doc: "Two of them." }
#    |                            ^^^^ move it after "second", or give it a length: sized<u16, T>
#
# rest.yaml:74:79 T005 rest: Pair reaches to the end of the frame, so it cannot be a part of another type
#    |
# 74 |       All: { tag: 1, doc: "Everything.", fields: { items: { type: "list<rest, Pair>", doc: "Pairs." } } }
#    |                                                                               ^^^^ give it a length: sized<u16, T>
#
# rest.yaml:81:34 T005 rest: Tail reaches to the end of the frame, so it cannot be a part of another type
#    |
# 81 |         tails: { type: "list<u8, Tail>", doc: "Ends." }
#    |                                  ^^^^ give it a length: sized<u16, T>
#
# rest.yaml:82:33 T005 rest: string<rest> reaches to the end of the frame, so it cannot be a part of another type
#    |
# 82 |         named: { type: "map<u8, string<rest>, Choice>", example: {}, doc: "Ends." }
#    |                                 ^^^^^^^^^^^^ give it a length: string<u16>
#
# rest.yaml:82:47 T005 rest: Choice reaches to the end of the frame, so it cannot be a part of another type
#    |
# 82 |         named: { type: "map<u8, string<rest>, Choice>", example: {}, doc: "Ends." }
#    |                                               ^^^^^^ give it a length: sized<u16, T>
#
# rest.yaml:87:15 T005 rest: "tail" reaches to the end of the frame, and "number" comes after it
#    |
# 87 |         tail: Tail
#    |               ^^^^ move it after "number", or give it a length: sized<u16, T>
#
# rest.yaml:89:32 T001 type: list takes a count and an element, with commas between
#    |
# 89 |         last: { type: list<rest>, doc: "A list?" }
#    |                                ^ write list<u16, T>
#
# rest.yaml:90:68 T005 rest: "tail" reaches to the end of the frame, so it cannot be optional: without bytes it is empty
#    |
# 90 |     Perhaps: { tag: 3, doc: "Has an end or none.", fields: { tail: Tail? } }
#    |                                                                    ^^^^ leave the ? out
#
# rest.yaml:96:9 V004 field order: "fresh" comes after "tail", which reaches to the end of the frame
#    |
# 96 |         fresh: { type: u8, since: 2, default: 1, example: 1, doc: "A number." }
#    |         ^^^^^ nothing can be added to this message: write a new one
#
# rest.yaml:102:9 V004 field order: "tail" (since 1) comes after "fresh" (since 2)
#     |
# 102 |         tail: Tail
#     |         ^^^^ nothing can be added to a message that ends in Tail: write a new one
#
# rest.yaml:113:31 T001 type: the count of map is an integer type such as u16, not rest
#     |
# 113 |         entries: { type: "map<rest, string<u8>, u8>", example: {}, doc: "Entries." }
#     |                               ^^^^ the count comes first: map<u16, string<u16>, T>
#
# rest.yaml:114:32 T001 type: the length of message is an integer type such as u16, not rest
#     |
# 114 |         inner: { type: message<rest>, doc: "A message." }
#     |                                ^^^^ write message<u32>

protocol: bad
doc: A protocol.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  Tail: { type: bytes<rest>, example: x, doc: "All that is left." }
  Pair: { struct: { first: Tail, second: Tail }, doc: "Two of them." }
  Choice:
    union: u8
    doc: One or the other.
    cases:
      All: { tag: 1, doc: "Everything.", fields: { items: { type: "list<rest, Pair>", doc: "Pairs." } } }
messages:
  client:
    Elements:
      tag: 1
      doc: Ends more than once.
      fields:
        tails: { type: "list<u8, Tail>", doc: "Ends." }
        named: { type: "map<u8, string<rest>, Choice>", example: {}, doc: "Ends." }
    Middle:
      tag: 2
      doc: Goes on after its end.
      fields:
        tail: Tail
        number: { type: u8, example: 1, doc: "A number." }
        last: { type: list<rest>, doc: "A list?" }
    Perhaps: { tag: 3, doc: "Has an end or none.", fields: { tail: Tail? } }
    Grown:
      tag: 4
      doc: Grew behind its end.
      fields:
        tail: Tail
        fresh: { type: u8, since: 2, default: 1, example: 1, doc: "A number." }
    Widened:
      tag: 5
      doc: Grew before its end.
      fields:
        fresh: { type: u8, since: 2, default: 1, example: 1, doc: "A number." }
        tail: Tail
    Exchanged:
      tag: 6
      doc: Has another end than before, which is fine.
      fields:
        tail: { type: Tail, removed: 2, default: "" }
        texts: { type: "list<rest, string<u8>>", since: 2, default: [], example: [a], doc: "Words." }
    Unbounded:
      tag: 7
      doc: Says how long things are in a way that they cannot.
      fields:
        entries: { type: "map<rest, string<u8>, u8>", example: {}, doc: "Entries." }
        inner: { type: message<rest>, doc: "A message." }
