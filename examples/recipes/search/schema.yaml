service: notes

tables:
  notes: { row: Note, fields: { id: id, text: string } }
  words: { fields: { word: string, note: id }, key: [word, note] } ## One row for each word of each note.

commands:
  Save: { args: { note: Note } }
  Remove: { args: { id: id } }

queries:
  Search: { args: { text: { type: string, characters: ..200 } }, pages: Note } ## The notes that have all these words, newest first.
