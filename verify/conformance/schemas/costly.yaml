protocol: costly
doc: Lengths and counts with which a few bytes can announce very much.

frame: { tag: u8 }

types:
  Node:
    depth: 90
    doc: Each level can announce the same bytes again.
    struct:
      name: { type: string<u8>, example: a, doc: "Its name." }
      children: { type: "list<u32, Node>", doc: "The nodes below." }

  Index:
    depth: 90
    doc: The same with a map.
    struct:
      entries: { type: "map<u32, string<u8>, Index>", example: {}, doc: "The indexes below." }

  Row:
    doc: It takes far more memory than bytes.
    struct:
      first: { type: string<u8>, example: a, doc: "A text." }
      second: { type: bytes<u8>, example: b, doc: "Some bytes." }

messages:
  any:
    Tree: { tag: 1, doc: "Nodes in nodes.", fields: { root: Node } }
    Indexes: { tag: 2, doc: "Maps in maps.", fields: { root: Index } }
    Rows: { tag: 3, doc: "A flat list.", fields: { rows: { type: "list<u32, Row>", doc: "The rows." } } }

    Blocks:
      tag: 4
      doc: A length.
      fields: { data: { type: "bytes<u53*4096>", example: "", doc: "Whole blocks." } }

    Many:
      tag: 5
      doc: A count.
      fields: { data: { type: "list<i53*4096, u8>", example: [], doc: "Whole blocks." } }

    Apart:
      tag: 6
      doc: A length in a field of its own.
      fields:
        blocks: { type: u53, doc: "How many blocks follow." }
        data: { type: "bytes<blocks*4096>", example: "", doc: "Whole blocks." }
