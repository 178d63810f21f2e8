protocol: declared
doc: The flows of the search that declare versions, cancelling, a failure and counters.

versions:
  1: { status: draft, doc: "The older servers have only this one." }
  2: { status: draft, doc: "Adds Take." }

frame:
  header: { length: length<u8>, version: version<u8>, id: Id, kind: tag<u8> }

types:
  Id: { type: u8, range: 0..6, example: 1, doc: "So narrow that it soon wraps." }
  Key: { type: string<u8>, example: a, doc: "Names a call." }
  Index: { type: u16, example: 0, doc: "Counts the messages of a call." }

messages:
  client:
    Get: { tag: 1, doc: "A request.", fields: { key: Key } }
    Take: { tag: 2, since: 2, doc: "A request.", fields: { key: Key } }
    List: { tag: 3, doc: "A request.", fields: { key: Key } }
    Note: { tag: 6, doc: "Has no answer.", fields: { key: Key } }
    Put: { tag: 7, doc: "A request.", fields: { key: Key } }
    Part: { tag: 8, doc: "One of many requests.", fields: { key: Key, index: Index, done: bool } }
    Watch: { tag: 9, doc: "A request.", fields: { key: Key } }
    Chat: { tag: 10, doc: "A request.", fields: { key: Key } }
    Hello: { tag: 11, doc: "Asks for the versions." }
    Stop: { tag: 12, doc: "Cancels a call." }

  server:
    Found: { tag: 1, doc: "An answer.", fields: { key: Key } }
    Entry: { tag: 2, doc: "One of many answers.", fields: { key: Key, index: Index, done: bool } }
    Changed: { tag: 5, doc: "Answers nothing.", fields: { key: Key } }
    Versions: { tag: 6, doc: "The server's versions.", fields: { oldest: u8, newest: u8 } }
    Stopped: { tag: 7, doc: "Ends a cancelled call." }
    Failed: { tag: 8, doc: "Ends a failed call." }

calls:
  versions: { ask: Hello, answer: Versions }
  cancel: { ask: Stop, answer: Stopped }
  failure: Failed

flows:
  get: { ask: Get, answer: [Found], match: id }
  take: { ask: Take, answer: [Found], match: id }
  list: { ask: List, answer: [Entry], refusal: [Found], last: { when: done=true }, match: id, counter: index }
  put: { ask: Put, more: [Part], end: { when: done=true }, answer: [Found], match: id, counter: index }
  watch: { ask: Watch, answer: [Entry], refusal: [Found], last: { when: done=true }, match: id, counter: index, quiet: true }
  chat:
    ask: Chat
    more: [Part]
    end: { when: done=true }
    answer: [Entry]
    refusal: [Found]
    last: { when: done=true }
    match: id
    counter: index
