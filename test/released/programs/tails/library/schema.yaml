service: library ## A service without an edition, whose log breaks the rules that format 6 has for all services.
release: 2

tables:
  shelves: { fields: { id: id, name: { type: string, fallback: "", was: null } } }
  books: { fields: { id: id, title: string, tags: { type: list<string>, fallback: [new] } } }
  fines: { fields: { id: id, cents: { type: int, from: euros, via: toCents } } }
  notes: { fields: { text: string, count: int }, key: text }

migrations: { nameShelves: shelves, tagBooks: books }

commands:
  Buy: { args: { title: string }, returns: { id: id, workId: id } }
  Note: { args: { text: string } }
  Draw: { returns: { isDrawn: boolean } }
  Scan: { args: { reads: int }, returns: { found: int } }
  CountTags: { returns: { count: int } }
  Queue: { args: { text: string } }

jobs:
  Bind: { args: { text: string } }
