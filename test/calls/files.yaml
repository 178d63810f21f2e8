protocol: files
doc: Declares all that a protocol can, for the tests of typed calls.

versions:
  1: { status: draft, doc: "The first." }
  2: { status: draft, doc: "Adds Erase, Log and a note." }

frame:
  header: { length: length<u32>, version: version<u8>, id: u32, kind: tag<u8> }

types:
  Name: { type: string<u8>, example: a, doc: "A name." }
  Data: { type: bytes<u32>, example: { hex: "01" }, doc: "Any bytes." }
  Count: { type: u32, example: 1, doc: "A number." }

messages:
  request:
    Hello: { tag: 1 }
    Stop: { tag: 2 }
    Size:
      tag: 3
      fields:
        name: Name
        note: { type: Name?, since: 2 }
    Put: { tag: 4, fields: { name: Name } }
    Chunk: { tag: 5, fields: { index: Count, data: Data, done: bool } }
    Get: { tag: 6, fields: { name: Name } }
    Copy: { tag: 7 }
    Watch: { tag: 8, fields: { name: Name } }
    Login: { tag: 9, fields: { name: Name } }
    Touch: { tag: 10, fields: { name: Name } }
    Erase: { tag: 11, since: 2, fields: { name: Name } }
    Log: { tag: 12, since: 2 }
  response:
    Versions: { tag: 1, fields: { oldest: u8, newest: u8 } }
    Stopped: { tag: 2 }
    Failed: { tag: 3 }
    Sized:
      tag: 4
      fields:
        size: Count
        note: { type: Name?, since: 2 }
    Piece: { tag: 5, fields: { index: Count, data: Data, done: bool } }
    Changed: { tag: 6, fields: { index: Count, name: Name } }
    Welcome: { tag: 7 }

calls:
  versions: { ask: Hello, answer: Versions }
  cancel: { ask: Stop, answer: Stopped }
  failure: Failed

flows:
  size: { ask: Size, answer: [Sized], match: id }
  put: { ask: Put, more: [Chunk], end: { when: done=true }, answer: [Sized], match: id, counter: index }
  get: { ask: Get, answer: [Piece], last: { when: done=true }, match: id, counter: index }
  copy: { ask: Copy, more: [Chunk], end: { when: done=true }, answer: [Piece], last: { when: done=true }, match: id, counter: index }
  watch: { ask: Watch, answer: [Changed], last: [], match: id, counter: index, quiet: true }
  login: { ask: Login, answer: [Sized], match: id }
  erase: { ask: Erase, answer: [Sized], match: id }
