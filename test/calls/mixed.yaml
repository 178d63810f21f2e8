protocol: mixed
doc: Has all that calls can declare, and ids that wrap soon. The conversations of all languages use it.

versions:
  1: { status: draft, doc: "The first." }
  2: { status: draft, doc: "Adds Erase, Log and a note." }

frame:
  header: { length: length<u32>, version: version<u8>, id: u8, kind: tag<u8> }

types:
  Name: { type: string<u8>, example: a, doc: "A name." }
  Data: { type: bytes<u32>, example: { hex: "01" }, doc: "Any bytes." }
  Count: { type: u32, example: 1, doc: "A number." }

  State:
    doc: How far a copy is.
    enum: u8
    values: { Running: { tag: 1 }, Finished: { tag: 2 }, Broken: { tag: 3 } }

  Progress: { doc: "Has a mark below the message.", struct: { state: State } }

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
    Touch: { tag: 10, fields: { name: Name } }
    Erase: { tag: 11, since: 2, fields: { name: Name } }
    Log: { tag: 12, since: 2 }

  response:
    Versions: { tag: 1, fields: { oldest: u8, newest: u8 } }
    Stopped: { tag: 2 }
    Failed: { tag: 3 }
    Sized: { tag: 4, fields: { size: Count } }
    Piece: { tag: 5, fields: { index: Count, data: Data, done: bool } }
    Changed: { tag: 6, fields: { index: Count, name: Name } }
    Welcome: { tag: 7 }
    Missing: { tag: 8 }
    Copied: { tag: 9, fields: { index: Count, data: Data, progress: Progress } }

calls:
  versions: { ask: Hello, answer: Versions }
  cancel: { ask: Stop, answer: Stopped }
  failure: Failed

flows:
  size: { ask: Size, answer: [Sized], refusal: [Missing], match: id }
  put: { ask: Put, more: [Chunk], end: { when: done=true }, answer: [Sized], match: id, counter: index }
  get: { ask: Get, answer: [Piece], last: { when: done=true }, refusal: [Missing], match: id, counter: index }
  copy:
    ask: Copy
    more: [Chunk]
    end: { when: done=true }
    answer: [Copied]
    last: { when: progress.state!=Running }
    match: id
    counter: index
  watch: { ask: Watch, answer: [Changed], last: [], match: id, counter: index, quiet: true }
  erase: { ask: Erase, answer: [Sized], match: id }
