protocol: awkward
doc: Has names that the calls of Python use for something else.

versions:
  1: { status: draft, doc: "The first." }
  2: { status: draft, doc: "Adds fields with defaults." }

frame:
  header: { length: length<u16>, version: version<u8>, kind: tag<u8> }

types:
  Mode: { enum: u8, values: { Fast: { tag: 1 }, Slow: { tag: 2 } } }

messages:
  request:
    Peer:
      tag: 1
      fields:
        from: u8
        self: u8
        more: list<u8, u8>
        timeout: { type: u8, since: 2, default: 3 }
        mode: { type: Mode, since: 2, default: Slow }
    CallError: { tag: 2, fields: { from: u8, text: string<u8> } }
    RequestClient: { tag: 3, fields: { from: u8 } }
    Answers: { tag: 4 }
  response:
    Server: { tag: 1, fields: { from: u8, level: u8 } }

flows:
  close: { ask: Peer, answer: [Server], match: from }
  str: { ask: CallError, answer: [Server], last: { when: level=3..9 }, match: from }
  import: { ask: RequestClient, answer: [Server], match: from }
