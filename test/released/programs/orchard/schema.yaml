service: orchard ## A service with what format 6 of the log keeps.
release: 2
caller: { team: { type: string, length: ..40 } }

tables:
  crates:
    row: Crate
    fields: { id: id, tree: string, grams: { type: int, from: kilos, via: toGrams }, tag: string }
  trees:
    fields: { name: string, crates: int?, countedAt: time?, code: string? }
    key: name

migrations: { countCrates: trees }

commands:
  Pick: { args: { tree: string }, returns: { id: id, tag: string } }
  Spoil: {}

queries:
  Crates: { pages: Crate }

jobs:
  Weigh: { args: { crates: list<id> }, returns: { count: { type: int, range: 1..9 } } }
