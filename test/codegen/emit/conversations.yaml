protocol: files
doc: Every kind of flow, and a version in the middle of the header.
versions:
  1: { status: draft }
  2: { status: draft }
frame:
  maxSize: 1MiB
  header: { length: length<u32>, version: version<u8>, id: u32, kind: tag<u8> }
types:
  Flags: { struct: { hasMore: bit, reserved: { type: u7, value: 0 } } }
  State: { enum: u8, values: { Running: { tag: 1 }, Done: { tag: 2 }, Lost: { tag: 3 } } }
messages:
  request:
    Hello: { tag: 1 }
    Stop: { tag: 2 }
    Put: { tag: 3, fields: { name: string<u8> } }
    Chunk: { tag: 4, fields: { index: u16, data: bytes<u16>, done: bool } }
    Get: { tag: 5, fields: { name: string<u8>, skip: { type: u32, since: 2, default: 0 } } }
    Watch: { tag: 6, since: 2 }
    Unwatch: { tag: 7, since: 2 }
    Run: { tag: 8 }
  response:
    Versions: { tag: 1, fields: { oldest: u8, newest: u8 } }
    Stopped: { tag: 2 }
    Failed: { tag: 3, fields: { reason: string<u8>? } }
    Stored: { tag: 4, fields: { size: u32 } }
    Piece: { tag: 5, fields: { index: u32, flags: Flags, data: bytes<u16> } }
    Changed: { tag: 6, since: 2 }
    Unwatched: { tag: 7, since: 2 }
    Progress: { tag: 8, fields: { state: State } }
calls:
  versions: { ask: Hello, answer: Versions }
  cancel: { ask: Stop, answer: Stopped }
  failure: Failed
flows:
  put: { ask: Put, more: [Chunk], end: { when: done=true }, answer: [Stored], match: id, counter: index }
  get: { ask: Get, answer: [Piece], last: { when: flags.hasMore=false }, match: id, counter: index }
  watch: { ask: Watch, answer: [Changed], last: [], match: id, quiet: true, cancel: { ask: Unwatch, answer: Unwatched } }
  run: { ask: Run, answer: [Progress], last: { when: state!=Running }, match: id }
