protocol: context
doc: Has names that the calls of Go would also like to have, and ids and marks of unusual types.

versions:
  1: { status: draft, doc: "The first." }
  2: { status: draft, doc: "Adds fields whose defaults are not zero." }

frame:
  header: { length: length<u32>, version: version<u8>, kind: tag<u8>, getLevel: u8, level: { type: u8, since: 2, default: 3 } }

types:
  CallServer: { doc: "Like a type of the runtime.", struct: { state: Call, code: u8 } }
  Call: { doc: "Its values are like constants of the runtime.", enum: u8, values: { Timeout: { tag: 1 }, Closed: { tag: 2 } } }

messages:
  call:
    CallError: { tag: 1, fields: { codes: "list<u8, map<u8, string<u8>, bytes<u8>>>", id: { type: u16, since: 2, default: 9 } } }
    CallWithTimeout: { tag: 2, fields: { place: ipv4 } }
    DialCall: { tag: 3, fields: { kind2: Call } }
    CallHandlers: { tag: 4, fields: { flag: bool } }
    SendMore: { tag: 5, fields: { flag: bool, index: u16, word: string<u8> } }
    Last: { tag: 6, fields: { flag: bool, index: u16, word: string<u8> } }
    Touch: { tag: 7 }
    TouchHandler: { tag: 8 }
    Weigh: { tag: 9, fields: { weight: f32 } }
    Maybe: { tag: 10, fields: { slot: "null<-1, i16>" } }
  reply:
    CloseAnswer: { tag: 1, fields: { server: CallServer, id: { type: u16, since: 2, default: 9 } } }
    CallPeerError: { tag: 2, fields: { id: { type: u16, since: 2, default: 9 } } }
    CallVersion: { tag: 3, fields: { place: ipv4 } }
    CallCode: { tag: 4, fields: { kind2: Call } }
    CallClientOptions: { tag: 5, fields: { flag: bool } }
    Weighed: { tag: 6, fields: { weight: f32 } }
    Perhaps: { tag: 7, fields: { slot: "null<-1, i16>" } }

flows:
  close: { ask: CallError, answer: [CloseAnswer], refusal: [CallPeerError], last: { when: server.code=1..5 }, match: id }
  done: { ask: CallWithTimeout, answer: [CallVersion], match: place }
  readByte: { ask: DialCall, answer: [CallCode], match: kind2 }
  send: { ask: CallHandlers, more: [SendMore, Last], end: { when: word=end }, answer: [CallClientOptions], match: flag, counter: index }
  onTouch: { ask: Weigh, answer: [Weighed], match: weight }
  calls: { ask: Maybe, answer: [Perhaps], match: slot }
