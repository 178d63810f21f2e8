protocol: better
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { version: u8, tag: u8 }
types:
  Name: { type: string<u32>, length: 1.., example: a, doc: "What somebody is called." }
  Blob: { type: bytes<u32>, length: ..4096, example: a, doc: "Anything." }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        name: Name
        blob: Blob
        blobs: { type: "list<u8, Blob>", doc: "More of that." }
        texts: { type: "list<u32, string<u32>>", count: ..9, example: [a], doc: "More of that." }
        inner: { type: "message<u32>", doc: "Another one." }
    Pong: { tag: 2, doc: "Here I am." }
# ---
# no-limit.yaml:7:17 warning L013 no limit: "Name" has a length of up to 4294967295, and no constraint limits it
#   |
# 7 |   Name: { type: string<u32>, length: 1.., example: a, doc: "What somebody is called." }
#   |                 ^^^^^^^^^^^ add length: ..1000, or frame.maxSize
#
# no-limit.yaml:18:35 warning L013 no limit: string<u32> in "texts" has a length of up to 4294967295, and no constraint limits it
#    |
# 18 |         texts: { type: "list<u32, string<u32>>", count: ..9, example: [a], doc: "More of that." }
#    |                                   ^^^^^^^^^^^ give it a name under types with a limit, or add frame.maxSize
