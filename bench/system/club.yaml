# yaml-language-server: $schema=../../schema/meta-schema.json
protocol: club
doc: The members of a club, for the benchmark of system tables.

versions:
  1: { status: draft, packing: byte, doc: "Members have numbers." }
  2: { status: draft, packing: byte, doc: "Their addresses are their keys." }

frame: { version: u8, tag: u8, maxSize: 1MiB }

types:
  Id: { type: u53, example: 1, doc: "A number." }
  Name: { type: string<u8>, example: member-1, doc: "A name." }
  Member: { doc: "One person.", struct: { id: Id, mail: Name, name: Name } }

  Kind:
    doc: What to add.
    enum: u8
    values:
      Member: { tag: 1, doc: "Rows." }
      QueuedJob: { tag: 2, doc: "Jobs in one line." }
      Job: { tag: 3, doc: "Jobs in no line." }
      Timer: { tag: 4, doc: "Timers." }
      Schedule: { tag: 5, doc: "Timers that repeat by cron." }

tables:
  byNumber: { tag: 1, row: Member, key: [id], removed: 2 }
  byMail: { tag: 2, row: Member, key: [mail], since: 2 }

timers:
  reminder: Id

messages:
  command:
    Add: { tag: 1, doc: "Adds items with these numbers.", fields: { kind: Kind, first: Id, count: Id } }
  result:
    Done: { tag: 1, doc: "The command is applied." }
  work:
    Mail: { tag: 1, doc: "A letter.", fields: { to: Name } }
  workResult:
    Sent: { tag: 1, doc: "It is sent." }

flows:
  add: { ask: Add, answer: [Done] }
  mail: { ask: Mail, answer: [Sent] }
