# yaml-language-server: $schema=../../schema/meta-schema.json
#
# The contents of the payloads and results in a session with the shared board.

protocol: board
doc: Commands, queries and news of the shared board example.

versions:
  1: { status: draft, packing: byte, doc: "The only format; the bytes carry no version." }

frame:
  tag: u8
  byteOrder: big
  trailing: reject

types:
  NoteId: { type: u32, range: 1.., example: 7, doc: "Names a note: 1, 2, 3, …" }
  Words: { type: string<u16>, length: 1..1000, example: Ship it, doc: "The text of a note, as a user typed it." }
  # lint: allow L020, session ids are texts: see schema/log.yaml
  SessionId: { type: string<u8>, example: 0b9e2c64-5d0f-4c1a-9a37-6a5f1f0d7e21, doc: "Names a session." }
  TabNumber: { type: u32, range: 1.., example: 3, doc: "Counts the sessions: the third one is tab 3." }
  Revision: { type: u53, example: 42, doc: "Number of changes that the board has seen." }

  Note:
    doc: A note on the board.
    struct:
      noteId: NoteId
      words: Words
      votes: { type: u32, example: 3, doc: "How often somebody voted for it." }
      author: { type: TabNumber, doc: "The tab that wrote the note. It may be gone." }

  Tab:
    doc: A session with the board, which is a tab of a browser.
    struct:
      sessionId: SessionId
      number: TabNumber
      changes: { type: u32, example: 12, doc: "Number of changes that the board has applied for this tab." }

messages:
  command:
    Write:
      tag: 1
      doc: Put a new note on the board. Refused if the board is full.
      fields:
        words: Words

    Vote:
      tag: 2
      doc: Vote for a note. Refused if the note is gone.
      fields:
        noteId: NoteId

    Remove:
      tag: 3
      doc: Take a note off the board. Refused if the note is gone.
      fields:
        noteId: NoteId

  result:
    Applied:
      tag: 1
      doc: The board has applied the command.
      fields:
        changes: { type: u32, example: 12, doc: "Number of changes of this tab so far, with this one." }

  query:
    Read:
      tag: 1
      doc: Ask for the whole board.

  queryResult:
    Board:
      tag: 1
      doc: The whole board.
      fields:
        revision: Revision
        notes: { type: "list<u16, Note>", doc: "Every note, oldest first." }
        tabs: { type: "list<u16, Tab>", doc: "Every tab, oldest first." }

  serverRequest:
    Changed:
      tag: 1
      doc: A note is new, or has another vote.
      fields:
        revision: Revision
        note: Note
        tab: { type: Tab, doc: "The tab that changed it." }

    Removed:
      tag: 2
      doc: A note is gone.
      fields:
        revision: Revision
        noteId: NoteId
        tab: { type: Tab, doc: "The tab that removed it." }

    Came:
      tag: 3
      doc: There is a new tab.
      fields:
        revision: Revision
        tab: Tab

    Left:
      tag: 4
      doc: A tab is gone.
      fields:
        revision: Revision
        sessionId: SessionId

  snapshot:
    KeptNote:
      tag: 1
      doc: A note of the board that is kept.
      fields:
        note: Note

    KeptTab:
      tag: 2
      doc: A session that watches the board, and its count.
      fields:
        tab: Tab

    Counts:
      tag: 3
      doc: The counts of the board.
      fields:
        revision: Revision
        lastNoteId: { type: u32, example: 9, doc: "The newest id of a note; 0 before the first note." }
        tabCount: { type: u32, example: 3, doc: "Number of tabs that there have ever been." }
