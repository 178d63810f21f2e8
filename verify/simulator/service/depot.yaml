# yaml-language-server: $schema=../../../schema/meta-schema.json
protocol: depot
doc: The service of the simulator. Its commands combine everything that a handler can do.

versions:
  1: { status: draft, packing: byte, doc: "The first version." }
  2: { status: draft, packing: byte, doc: "Has the same messages, so that only the version of stored rows differs." }

frame: { version: u8, tag: u8, maxSize: 64KiB }

types:
  Slot: { type: u8, example: 3, doc: "The place of an item." }
  Colour: { type: u8, example: 1, doc: "A property that changes." }
  Owner: { type: string<u8>, example: user a, doc: "The owner of a session, or a gateway's caller." }
  Count: { type: u53, example: 2, doc: "A number or an id." }
  Millis: { type: u32, example: 500, doc: "A duration in milliseconds." }

  Item:
    doc: One row.
    struct: { slot: Slot, colour: Colour, owner: Owner }

  Behaviour:
    doc: What happens to each attempt at a job.
    enum: u8
    unknown: reject
    values:
      Good: { tag: 1, doc: "The worker does it." }
      Flaky: { tag: 2, doc: "The worker often throws." }
      Hangs: { tag: 3, doc: "The worker never ends." }
      Kills: { tag: 4, doc: "The worker crashes." }
      Rejected: { tag: 5, doc: "The service throws at the result of the first attempt." }

  Step:
    doc: One action of a command.
    union: u8
    cases:
      Put: { tag: 1, doc: "Stores an item.", fields: { slot: Slot, colour: Colour } }
      Delete: { tag: 2, doc: "Deletes an item.", fields: { slot: Slot } }
      SetTimer: { tag: 3, doc: "Sets or moves a timer.", fields: { slot: Slot, afterMs: Millis } }
      CancelTimer: { tag: 4, doc: "Cancels a timer.", fields: { slot: Slot } }
      AddJob:
        tag: 5
        doc: Adds work.
        fields:
          slot: Slot
          behaviour: Behaviour
          delayMs: Millis
          timeoutMs: Millis
          retryAfterMs: Millis
          attemptsMax: Count
          isChore: { type: bool?, doc: "Whether the job has the type Chore." }
      CancelJob: { tag: 6, doc: "Cancels work.", fields: { workId: Count } }
      Tell: { tag: 7, doc: "Sends the session a server request." }

  Ending:
    doc: How a command ends after its steps.
    enum: u8
    unknown: reject
    values:
      Keep: { tag: 1, doc: "It is answered." }
      Refuse: { tag: 2, doc: "It is refused by a value." }
      Throw: { tag: 3, doc: "The handler throws." }
      Overflow: { tag: 4, doc: "Its result cannot be encoded." }

tables:
  items: { tag: 1, row: Item, key: [slot], indexes: { byColour: [colour], byOwner: [owner] }, doc: "The stock." }

timers:
  ripen: { key: Slot, doc: "Changes the item in a slot." }

messages:
  command:
    Change:
      tag: 1
      doc: Runs some steps.
      fields:
        owner: { type: Owner, doc: "The owner that the client expects the handler to see." }
        key: { type: string<u8>, example: k1, doc: "The idempotency key that the client has given, or nothing." }
        steps: { type: "list<u8, Step>", doc: "The actions, in order." }
        ending: Ending

  result:
    Changed:
      tag: 1
      doc: The steps are kept.
      fields:
        id: { type: Count, doc: "The id of the handler's call." }
        returned: { type: "list<u8, Count>", doc: "What each step has returned." }

    Refused: { tag: 2, doc: "The steps are undone.", fields: { id: Count } }

  query:
    GetItem: { tag: 1, doc: "Asks for one row.", fields: { slot: Slot } }

    GetPage:
      tag: 2
      doc: Asks for a range of the table, or of one colour.
      fields:
        colour: Colour?
        from: Slot
        limit: Count
        reverse: { type: bool, doc: "Whether the page begins with the last row." }

    GetMine:
      tag: 3
      doc: Asks for the owner's rows. While the slot is empty the answer is empty, and the same for everybody.
      fields:
        slot: Slot

    GetSize: { tag: 4, doc: "Asks for the number of rows." }

  queryResult:
    Items:
      tag: 1
      doc: Some rows.
      fields:
        items: { type: "list<u8, Item>", doc: "The rows, in the order of the range." }

    Size: { tag: 2, doc: "The number of rows.", fields: { size: Count } }

  work:
    Job: { tag: 1, doc: "Ends with a change of a slot.", fields: { slot: Slot, behaviour: Behaviour } }
    Chore: { tag: 2, doc: "Competes with Job for the slots of workers.", fields: { slot: Slot, behaviour: Behaviour } }

  workResult:
    JobDone: { tag: 1, doc: "Names the attempt that the worker was given.", fields: { attempt: Count } }

  serverRequest:
    Told: { tag: 1, doc: "Names the call that has sent it.", fields: { id: Count } }

flows:
  change: { ask: Change, answer: [Changed], refusal: [Refused] }
  item: { ask: GetItem, answer: [Items] }
  page: { ask: GetPage, answer: [Items] }
  mine: { ask: GetMine, answer: [Items] }
  size: { ask: GetSize, answer: [Size] }
  job: { ask: Job, answer: [JobDone] }
  chore: { ask: Chore, answer: [JobDone] }
