protocol: shelf
doc: Has a flow of each form, for the tests of typed calls.

versions:
  1: { status: frozen, packing: byte, doc: "The first." }
  2: { status: draft, packing: byte, doc: "Adds Close, and an id to Sum." }

frame:
  version: u8
  tag: u8

types:
  Id: { type: u8, range: 1..3, example: 1, doc: "So narrow that it wraps at once." }
  Key: { type: string<u8>, example: a, doc: "A name." }
  Ticket: { type: u64, example: 1, doc: "A wide id." }
  Count: { type: u32, example: 1, doc: "A number." }
  Data: { type: bytes<u32>, example: { hex: "01" }, doc: "Any bytes." }
  Item: { type: uuid, example: 00000000-0000-4000-8000-000000000001, doc: "An id that the caller gives." }

messages:
  client:
    Get: { tag: 1, doc: "A request.", fields: { id: Id, key: Key } }
    Take: { tag: 2, doc: "A request.", fields: { id: Id, key: Key } }
    Peek: { tag: 3, doc: "A request.", fields: { key: Key } }
    Note: { tag: 4, doc: "Has no answer.", fields: { key: Key } }
    Load: { tag: 5, doc: "A request.", fields: { ticket: Ticket, size: Count, data: Data } }
    Find: { tag: 6, doc: "A request.", fields: { item: Item } }
    Close: { tag: 7, since: 2, doc: "A request.", fields: { label: Key } }
    Sum: { tag: 8, doc: "A request.", fields: { serial: { type: Count, since: 2, default: 0 } } }
    Prove: { tag: 9, doc: "A request.", fields: { nonce: Data } }
    List: { tag: 10, since: 2, doc: "A request.", fields: { id: Id, key: Key, count: Count, size: Count } }
    Dump: { tag: 11, since: 2, doc: "A request.", fields: { key: Key, count: Count } }
    Put: { tag: 12, since: 2, doc: "Has no answer.", fields: { key: Key, data: Data } }

  server:
    Found: { tag: 1, doc: "An answer.", fields: { id: Id, key: Key } }
    Missing: { tag: 2, doc: "An answer.", fields: { id: Id } }
    Peeked: { tag: 3, doc: "An answer.", fields: { key: Key } }
    Changed: { tag: 4, doc: "Answers nothing.", fields: { key: Key } }
    Loaded: { tag: 5, doc: "An answer.", fields: { ticket: Ticket, data: Data } }
    Located: { tag: 6, doc: "An answer.", fields: { item: Item } }
    Closed: { tag: 7, since: 2, doc: "An answer.", fields: { label: Key } }

    Total:
      tag: 8
      doc: An answer.
      fields: { total: Count, serial: { type: Count, since: 2, default: 0, ignorable: false } }

    Proven: { tag: 9, doc: "An answer.", fields: { nonce: Data } }
    Entry: { tag: 10, since: 2, doc: "One of many answers.", fields: { id: Id, index: Count, key: Key, data: Data } }
    Line: { tag: 11, since: 2, doc: "One of many answers.", fields: { index: Count, key: Key } }
    Listed: { tag: 12, since: 2, doc: "The last answer.", fields: { id: Id, index: Count, key: Key } }
    Dumped: { tag: 13, since: 2, doc: "The last answer.", fields: { index: Count, key: Key } }

flows:
  get: { ask: Get, answer: [Found], refusal: [Missing], match: id }
  take: { ask: Take, answer: [Found], match: id }
  peek: { ask: Peek, answer: [Peeked], inOrder: true }
  load: { ask: Load, answer: [Loaded], match: ticket }
  find: { ask: Find, answer: [Located], match: item }
  close: { ask: Close, answer: [Closed], match: label }
  sum: { ask: Sum, answer: [Total], match: serial }
  prove: { ask: Prove, answer: [Proven], match: nonce }
  list: { ask: List, answer: [Entry, Listed], last: [Listed], refusal: [Missing], match: id, counter: index }
  dump: { ask: Dump, answer: [Line, Dumped], last: [Dumped], inOrder: true, counter: index }
