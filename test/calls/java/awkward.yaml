protocol: awkward
doc: Has the names and the kinds of ids that could break the calls for Java.

versions:
  1: { status: draft, doc: "The first." }
  2: { status: draft, doc: "Adds fields." }

frame:
  header: { length: length<u32>, version: version<u8>, decoder: u8, kind: tag<u8> }

types:
  Pair: { doc: "An id with arrays in it.", struct: { parts: "list<u8, bytes<u8>>" } }
  Level: { doc: "An open enum.", enum: u8, unknown: keep, values: { Low: { tag: 1 }, High: { tag: 2 } } }

messages:
  call:
    Close: { tag: 1, fields: { id: u8 } }
    Send: { tag: 2, fields: { id: u8, calls: u8, java: u8, request: u8 } }
    Wait: { tag: 3, fields: { id: u8, millis: u64 } }
    Thread: { tag: 4, fields: { id: u8 } }
    Duration: { tag: 5, fields: { id: u8, more: u8 } }
    Iterable: { tag: 6, fields: { id: u8, count: u8, name: string<u8> } }
    Exception: { tag: 7, fields: { id: u8, count: u8, name: string<u8> } }
    CallException: { tag: 8, fields: { pair: Pair } }
    Consumer: { tag: 9, fields: { parts: "list<u8, u8>" } }
    Void: { tag: 10, fields: { id: u8 } }
    Connect: { tag: 11, fields: { id: u8, address: string<u8> } }
    Note: { tag: 12 }
    Equals: { tag: 13, fields: { id: u8 } }
    Default: { tag: 14, fields: { id: u8 } }
    Ask: { tag: 15, fields: { id: u8 } }

  reply:
    CompletableFuture: { tag: 1, fields: { id: u8, of: u8? } }
    CloseAnswer: { tag: 2, fields: { id: u8 } }
    CallClient: { tag: 3, fields: { id: u8, count: u32, level: Level } }
    Callsink: { tag: 4, fields: { pair: Pair } }
    ZMQ: { tag: 5, fields: { parts: "list<u8, u8>" } }

flows:
  close: { ask: Close, answer: [CompletableFuture, CloseAnswer], match: id, doc: "Has */ and <b> in its doc." }
  send: { ask: Send, answer: [CloseAnswer], match: id }
  wait: { ask: Wait, answer: [CloseAnswer], match: id }
  waitAsync: { ask: Thread, answer: [CloseAnswer], match: id }
  withTimeout:
    ask: Duration
    more: [Iterable, Exception]
    end: { when: name=last }
    answer: [CallClient]
    last: { when: level=High }
    match: id
    counter: count
  hashCode: { ask: CallException, answer: [Callsink], match: pair }
  closed: { ask: Consumer, answer: [ZMQ], match: parts }
  onNote: { ask: Void, answer: [CloseAnswer], match: id }
  connect: { ask: Connect, answer: [CloseAnswer], match: id }
  equals: { ask: Equals, answer: [CloseAnswer], match: id }
  default: { ask: Default, answer: [CloseAnswer], match: id }
  sendAsync: { ask: Ask, answer: [CloseAnswer], match: id }
