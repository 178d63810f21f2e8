protocol: heap
doc: A service whose state fills the heap in different ways.
versions:
  1: { status: draft, packing: byte, doc: The first release. }
  2: { status: draft, packing: byte, doc: A release whose rows a way back writes anew. }
frame: { version: u8, tag: u8 }
types:
  Count: { type: u53, example: 1, doc: A number. }
  Text: { type: string<u16>, example: a, doc: A text. }
  Uuid: { type: uuid, example: 0b9e2c64-5d0f-4c1a-9a37-6a5f1f0d7e21, doc: A UUID. }
  Order: { doc: A short row., struct: { id: Count, user: Text, mail: Text, at: Count, cents: Count } }
  Link: { doc: A row whose keys are longer than itself., struct: { id: Uuid, from: Uuid, to: Uuid, at: Count } }
  Page: { doc: A row with a long key., struct: { path: Text, owner: Count, size: Count, at: Count } }
  Blob: { doc: A long row., struct: { id: Count, text: Text } }
tables:
  orders: { tag: 1, row: Order, key: [id], indexes: { byUser: [user], byMail: [mail], byTime: [at] } }
  links: { tag: 2, row: Link, key: [id], indexes: { byFrom: [from], byTo: [to], byTime: [at] } }
  pages: { tag: 3, row: Page, key: [path], indexes: { byOwner: [owner], bySize: [size], byTime: [at] } }
  blobs: { tag: 4, row: Blob, key: [id] }
timers: { remind: Text }
messages:
  command:
    Add: { tag: 1, doc: Adds items of one kind., fields: { kind: Text, first: Count, count: Count } }
    Remove: { tag: 2, doc: Deletes orders., fields: { first: Count, count: Count } }
  result: { Done: { tag: 1, doc: Kept. } }
  query: { GetSizes: { tag: 1, doc: Counts rows., fields: { page: Count } } }
  queryResult: { Sizes: { tag: 1, doc: The rows of all tables., fields: { rows: Count } } }
  work:
    First: { tag: 1, doc: Its end adds the next step., fields: { id: Count } }
    Next: { tag: 2, doc: Its end adds a row., fields: { id: Count } }
  workResult: { Finished: { tag: 1, doc: A result. } }
flows:
  add: { ask: Add, answer: [Done] }
  remove: { ask: Remove, answer: [Done] }
  sizes: { ask: GetSizes, answer: [Sizes] }
  first: { ask: First, answer: [Finished] }
  next: { ask: Next, answer: [Finished] }
