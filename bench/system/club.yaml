# yaml-language-server: $schema=../../schema/meta-schema.json
protocol: club
doc: The members of a club, for the benchmark of system tables.

versions:
  1: { status: draft, packing: byte, doc: "Members have numbers." }
  2: { status: draft, packing: byte, doc: "Their addresses are their keys, and fees have a currency." }

frame: { version: u8, tag: u8, maxSize: 1MiB }

types:
  Id: { type: u53, example: 1, doc: "A number." }
  Name: { type: string<u8>, example: member-1, doc: "A name." }
  Member: { doc: "One person.", struct: { id: Id, mail: Name, name: Name } }
  Fee:
    doc: A payment of a member.
    struct: { id: Id, member: Id, cents: Id, note: Name, currency: { type: Name?, since: 2 } }

  Kind:
    doc: What to add.
    enum: u8
    values:
      Member: { tag: 1, doc: "Rows." }
      QueuedJob: { tag: 2, doc: "Jobs in one line." }
      Job: { tag: 3, doc: "Jobs in no line." }
      Timer: { tag: 4, doc: "Timers." }
      Schedule: { tag: 5, doc: "Timers that repeat by cron." }
      Fee: { tag: 6, doc: "Rows with an index." }

tables:
  byNumber: { tag: 1, row: Member, key: [id], removed: 2 }
  byMail: { tag: 2, row: Member, key: [mail], since: 2 }
  fees: { tag: 3, row: Fee, key: [id], indexes: { byMember: [member] } }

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
