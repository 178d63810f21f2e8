# yaml-language-server: $schema=../../schema/meta-schema.json
#
# What clients and servers of the fault test put inside the payloads and results of a session.

protocol: registers
doc: Commands, queries and snapshots of the registers of the fault test.

versions:
  1: { status: draft, packing: byte, doc: "The only format; the bytes carry no version." }

frame:
  tag: u8
  byteOrder: big
  trailing: reject

types:
  Key: { type: string<u8>, example: r1, doc: "Names a register. Every register begins with 0." }

  Serial:
    type: i53
    example: 1000042
    doc: The unique number of a command, which is also the value that it writes.

  Serials:
    type: "list<u16, Serial>"
    example: [1000042, 2000007]
    doc: The numbers of commands, in the order in which they were applied.

  Count: { type: u32, example: 7, doc: "A number of events." }

  Job:
    doc: What a worker does with the work of a chore.
    enum: u8
    unknown: reject
    values:
      Easy: { tag: 1, doc: "It succeeds." }
      Flaky: { tag: 2, doc: "It fails in the first attempt." }
      Slow: { tag: 3, doc: "It exceeds the time limit in the first attempt." }
      Hopeless: { tag: 4, doc: "It always fails." }

  EventKind:
    doc: What has happened to a chore.
    enum: u8
    unknown: reject
    values:
      Planned: { tag: 1, doc: "The value is the time of the timer." }
      Fired: { tag: 2, doc: "The value is the time of the entry." }
      Cancelled: { tag: 3, doc: "The timer was cancelled. The value is the time of the entry." }
      Done: { tag: 4, doc: "The value is the attempt." }
      Failed: { tag: 5, doc: "The value is the attempt." }

  ChoreEvent:
    doc: One step in the life of a chore.
    struct:
      serial: Serial
      kind: EventKind
      value: { type: u53, example: 2, doc: "Its meaning depends on the kind." }

  ChoreEvents: { type: "list<u16, ChoreEvent>", doc: "Events in the order in which they happened." }

messages:
  command:
    Write:
      tag: 0x57 # W
      doc: Write a register with any value. The result is Written.
      fields:
        key: Key
        serial: Serial

    Swap:
      tag: 0x53 # S
      doc: Write a register if it has the expected value. The result is Swapped.
      fields:
        key: Key
        expected: { type: Serial, doc: "The expected value." }
        serial: Serial

    Plan:
      tag: 0x50 # P
      doc: Begin a chore, which has a timer and a job. The result is Planned.
      fields:
        serial: Serial
        afterMs: { type: u32, unit: ms, example: 500, doc: "When the timer fires." }
        job: Job

    Cancel:
      tag: 0x43 # C
      doc: Cancel the timer of a chore, unless it has fired. The result is Written.
      fields:
        serial: Serial

  result:
    Written:
      tag: 0x57
      doc: The register was written.

    Swapped:
      tag: 0x53
      doc: The register was compared.
      fields:
        isDone: { type: bool, example: true, doc: "Whether the register had the expected value and was written." }

    Planned:
      tag: 0x50
      doc: The chore has begun.
      fields:
        id: { type: u53, example: 12, doc: "The id of the call, which differs each time that a command is applied." }

  work:
    Chore:
      tag: 1
      doc: The work of a chore.
      fields:
        serial: Serial
        job: Job

  query:
    Read:
      tag: 0x52 # R
      doc: Read a register.
      fields:
        key: Key

    ReadJournal:
      tag: 0x4a # J
      doc: Ask which commands were applied.
      fields:
        from: { type: u32, example: 0, doc: "The number of commands to skip at the beginning." }

    ReadEvents:
      tag: 0x45 # E
      doc: Ask what has happened to the chores.
      fields:
        from: Count

    CountEvents:
      tag: 0x43 # C
      doc: Ask how many events there are. Clients watch this query.

  queryResult:
    Holds:
      tag: 0x52
      doc: The value of the register.
      fields:
        serial: Serial

    Journal:
      tag: 0x4a
      doc: The next commands of the journal; none at its end.
      fields:
        serials: Serials

    Events:
      tag: 0x45
      doc: The next events; none at their end.
      fields:
        events: ChoreEvents

    EventCount:
      tag: 0x43
      doc: The number of events.
      fields:
        count: Count

  snapshot:
    Position:
      tag: 1
      doc: The position of the state. It is the first record of a snapshot.
      fields:
        index: { type: i53, example: 17, doc: "The log entry of the last command." }
        digest: { type: u32, example: 0xc0ffee, doc: "A digest of everything that was applied, in order." }

    Register:
      tag: 2
      doc: One register that was written.
      fields:
        key: Key
        serial: Serial

    JournalPart:
      tag: 3
      doc: Further commands that were applied, after those of earlier parts.
      fields:
        serials: Serials

    EventsPart:
      tag: 4
      doc: Further events of chores, after those of earlier parts.
      fields:
        events: ChoreEvents
