protocol: club
doc: A service whose lock 0.5.0 has written.
frame: { version: u8, tag: u8 }
versions:
  1: { status: frozen, packing: byte, doc: The first. }
systemTables: { since: 1 }
strict: { since: 1 }
editions: { 2: { since: 1 } }
messages:
  command:
    Join: { tag: 1, doc: Joins., fields: { age: { type: u8, example: 30, doc: In years. } } }
  result:
    Joined: { tag: 1, doc: Has joined. }
flows:
  join: { ask: Join, answer: [Joined] }
