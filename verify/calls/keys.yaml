protocol: keys
doc: The flows of the search that declare nothing. Each message has a key, by which the model follows it.

frame: { tag: u8 }

types:
  Id: { type: u8, range: 1..3, example: 1, doc: "So narrow that it wraps at once." }
  Key: { type: string<u8>, example: a, doc: "Names a call." }

messages:
  client:
    Get: { tag: 1, doc: "A request.", fields: { id: Id, key: Key } }
    Take: { tag: 2, doc: "A request.", fields: { id: Id, key: Key } }
    List: { tag: 3, doc: "A request.", fields: { id: Id, key: Key } }
    Peek: { tag: 4, doc: "A request.", fields: { key: Key } }
    Dump: { tag: 5, doc: "A request.", fields: { key: Key } }
    Note: { tag: 6, doc: "Has no answer.", fields: { key: Key } }
    Put: { tag: 7, doc: "A request.", fields: { id: Id, key: Key } }
    Part: { tag: 8, doc: "One of many requests.", fields: { id: Id, key: Key, done: bool } }
    Load: { tag: 10, doc: "A request.", fields: { key: Key } }
    Row: { tag: 11, doc: "One of many requests.", fields: { key: Key, done: bool } }
    Watch: { tag: 9, doc: "A request.", fields: { id: Id, key: Key } }

  server:
    Found: { tag: 1, doc: "An answer.", fields: { id: Id, key: Key } }
    Entry: { tag: 2, doc: "One of many answers.", fields: { id: Id, key: Key } }
    Peeked: { tag: 3, doc: "An answer.", fields: { key: Key } }
    Line: { tag: 4, doc: "One of many answers.", fields: { key: Key } }
    Changed: { tag: 5, doc: "Answers nothing.", fields: { key: Key } }

flows:
  get: { ask: Get, answer: [Found], match: id }
  take: { ask: Take, answer: [Found], match: id }
  list: { ask: List, answer: [Entry, Found], last: [Found], match: id }
  peek: { ask: Peek, answer: [Peeked], inOrder: true }
  dump: { ask: Dump, answer: [Line, Peeked], last: [Peeked], inOrder: true }
  put: { ask: Put, more: [Part], end: { when: done=true }, answer: [Found], match: id }
  load: { ask: Load, more: [Row], end: { when: done=true }, answer: [Peeked], inOrder: true }
  watch: { ask: Watch, answer: [Entry, Found], last: [Found], match: id, quiet: true }
