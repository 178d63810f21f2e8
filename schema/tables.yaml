# yaml-language-server: $schema=./meta-schema.json
#
# The chunks in which `service()` writes its tables into snapshots and backups, hawser's own rows, and operators' orders.

protocol: hawsertables
doc: >
  The state of a service with tables. Each row is a frame of the family `row` in the service's own schema, so it says
  its table and its version. Indexes are not stored.

versions:
  1: { status: frozen, packing: byte, doc: "The first format." }
  2: { status: frozen, packing: byte, doc: "Adds the catalog, the system tables and the orders of operators." }
  3:
    status: frozen
    packing: byte
    doc: >-
      Adds events that wait for a migration, and its undo log, which are gone when the migration has ended. Also adds
      the own keys and the parts of jobs, which exist only while the log has format 3.
  4: { status: frozen, packing: byte, doc: "Adds the digest of the rows that await a conversion." }
  5: { status: frozen, packing: byte, doc: "A failed job can be final. Only a log in format 6 has such rows." }

frame:
  magic: rows
  version: u8
  tag: u8
  maxSize: 1GiB
  trailing: reject

types:
  Row: { type: bytes<v32>, length: 1..1073741824, example: { hex: "01 01 2a" }, doc: "One row of any table." }

  Frame: { type: bytes<v32>, since: 2, example: { hex: "01 01" }, doc: "A message in the service's own schema." }
  Text: { type: string<v32>, since: 2, example: acme, doc: "A name or a sentence." }
  Count: { type: u53, since: 2, example: 3, doc: "How many there are." }
  WorkId: { type: u53, since: 2, example: 12, doc: "Numbers the jobs of a service." }
  TableTag: { type: u53, since: 2, example: 1, doc: "Identifies a table, whatever it is called." }
  Version: { type: u32, since: 2, example: 2, doc: "A version of the service or of its schema." }
  Millis: { type: u53, since: 2, as: duration, unit: ms, example: 90000, doc: "How long something lasts." }

  Timestamp:
    type: i53
    since: 2
    as: instant
    unit: ms
    example: 1767225600000
    doc: Milliseconds since the Unix epoch.

  TimerName:
    type: string<v32>
    since: 2
    example: '["holdEnds",17]'
    doc: The kind and the key of a timer, as an array in JSON. The names of hawser's own timers have no bracket.

  Layout:
    since: 2
    doc: How a row, a job, a job's result, the key of a timer or a command is stored.
    struct:
      kind: { type: Text, doc: "`row`, `work`, `workResult`, `timer` or `command`." }
      id: { type: Text, doc: "The tag in decimal, or the name of a timer." }
      name: Text
      version: Version
      values: { type: "list<u32, LayoutValue>", doc: "In the order of their bytes." }

  LayoutValue:
    since: 2

    doc: Where a value lies in a message, and in which form it is written.

    struct: { path: Text, form: Text }

  Session:
    since: 2
    doc: A session as a handler sees it. The session itself may have ended.
    struct:
      sessionId: Text
      capabilities: { type: "map<u16, string<u16>, string<u16>>", example: { resize: "2" }, doc: "What it can do." }
      owner: Text?
      sessionIndex: Count
      createdAt: Timestamp

  SessionEvents:
    since: 2
    doc: What handlers have yet to hear of a session.
    struct:
      session: Session
      isNew: { type: bool, doc: "Whether `sessionCreated` is owed." }
      endReason: { type: Text?, doc: "Is there if `sessionEnded` is owed." }

  Policy:
    since: 2
    doc: The rules for the attempts at a job.
    struct: { attemptsMax: Count, timeoutMs: Millis, retryAfterMs: Millis, retryAfterMaxMs: Millis }

  JobEnd:
    since: 2
    doc: How the last attempt at a job has ended.
    union: u8
    cases:
      Done:
        tag: 1
        doc: A worker has done it.
        fields: { result: Frame, worker: Session, claims: { type: Frame?, doc: "What the worker has proven." } }
      Failed:
        tag: 2
        doc: No attempt is left.
        fields:
          problem: Text
          isFinal:
            type: bool?
            since: 5
            doc: True if the job has had its effect, so its parts must not run again.

  Rule:
    since: 2
    doc: When a timer repeats.
    union: u8
    cases:
      Every: { tag: 1, doc: "At even distances.", fields: { everyMs: Millis } }
      Cron: { tag: 2, doc: "At the times of an expression, in a zone or in UTC.", fields: { cron: Text, zone: Text? } }

  ZoneRules:
    since: 2
    doc: The offsets of a time zone for some years, as one leader has read them.
    struct:
      periods: { type: "list<u16, Period>", count: 1.., doc: "Oldest first." }
      until: { type: Timestamp, doc: "The end of the last period." }
      release: { type: Text, doc: "The release of the time zone database, such as 2025b." }

  Period:
    since: 2
    doc: A time in which a zone has one offset. It ends where the next one begins.
    struct:
      from: Timestamp
      offsetSeconds: { type: i32, unit: s, example: 3600, doc: "How far the zone is ahead of UTC." }

  Step:
    since: 2
    doc: A part of a change of version.
    union: u8
    cases:
      Begin: { tag: 1, doc: "The handler `versionChanged`." }
      Pass: { tag: 2, doc: "A function of `migrations` gets each row.", fields: { version: Version, table: TableTag } }
      Rewrite:
        tag: 3
        doc: Rows are written in the new version, or deleted with their table.
        fields: { table: TableTag }
      Reword: { tag: 4, doc: "The jobs of a system table are written in the new version.", fields: { table: TableTag } }
      Undo: { tag: 5, since: 3, doc: "The rows that a migration has changed are put back, because it is called off." }
      Resume:
        tag: 6
        since: 3
        doc: The events that have waited run, before the closed tables open.
        fields:
          waitingCount: { type: Count, doc: "How many events were waiting when the last batch ended." }
      Forget: { tag: 7, since: 3, doc: "A table of the undo log is emptied.", fields: { table: TableTag } }

  Event:
    since: 3
    doc: Something that a handler has yet to hear of.
    union: u8
    cases:
      Timer: { tag: 1, doc: "A timer has fired, which may be the retry of a failure.", fields: { dueAt: Timestamp } }
      Session:
        tag: 2
        doc: A session has begun, or with a reason ended.
        fields: { session: Session, endReason: Text? }
      Job:
        tag: 3
        doc: The last attempt at a job has ended.
        fields: { workId: WorkId, piece: Frame, policy: Policy, attempts: Count, end: JobEnd, endedAt: Timestamp }

  RowChange:
    since: 2
    doc: What an operator or an undo log does to one row.
    union: u8
    cases:
      Put:
        tag: 1
        doc: Adds or replaces a row.
        fields:
          row: Row
          was: { type: Row?, doc: "The row that must be stored at present." }
      Delete:
        tag: 2
        doc: Deletes a row.
        fields:
          table: TableTag
          key: { type: Text, doc: "The parts of the key as an array in JSON, like those in the name of a timer." }

  Action:
    since: 2
    doc: What an operator does to a job or a timer.
    enum: u8
    unknown: reject
    values:
      Retry: { tag: 1, doc: "Tries now what has failed or waits for its next try." }
      Cancel: { tag: 2, doc: "Ends it, whatever its state." }
      Drop: { tag: 3, doc: "Gives up what has failed. A timer that repeats goes on." }
      Split: { tag: 4, since: 3, doc: "Replaces a combined job that has failed by its parts." }

messages:
  tables:
    Rows:
      tag: 1
      doc: Some rows. Together the chunks have all rows, by the tags of their tables and then by their keys.
      fields:
        rows: { type: "list<u16, Row>", doc: "The rows, as they are stored." }

    Rewriting:
      tag: 2
      doc: Says that the rows are being rewritten in the schema's active version. It comes after all rows.
      fields:
        after: { type: Row, doc: "The last row that was looked at." }

    Catalog:
      tag: 3
      since: 2
      doc: >-
        Describes the schema of the code that has written the snapshot. It comes first if the service has system tables.
      fields:
        schema: { type: Text, doc: "The schema with its imports, without docs." }
        json: { type: Text, doc: "The shapes of rows, jobs and results in JSON." }
        layouts: { type: "list<u32, Layout>", doc: "Of each version of the schema." }
        schemaVersion: { type: Version?, doc: "The active version, if the schema has it." }

    SystemRows:
      tag: 4
      since: 2
      doc: Some rows of the system tables. They come after the service's own.
      fields:
        rows: { type: "list<u16, Row>", doc: "Frames of the family `system`." }

    Part:
      tag: 5
      since: 2
      doc: A part of a chunk that is too long for a snapshot.
      fields:
        bytes: { type: bytes<v32>, example: { hex: "01 01" }, doc: "The next bytes of the chunk." }
        isLast: { type: bool, doc: "Whether the chunk ends here." }

    Unconverted:
      tag: 6
      since: 4
      doc: Says that some rows are not yet rewritten by the conversions of the active version. It comes after all rows.
      fields:
        digest:
          type: "bytes[32]"
          example: the SHA-256 of the converted row
          doc: The SHA-256 of the last such rows of each table, as the active version would store them.

  # The rows of hawser's own tables. They are replicated, undone and digested like those of the service.
  system:
    Head:
      tag: 1
      since: 2
      doc: The first job of a line. It waits for a worker, runs, or has failed.
      fields: { line: Text, workId: WorkId }

    Queued:
      tag: 2
      since: 2
      doc: A job behind the head of its line.
      fields: { line: Text, workId: WorkId, piece: Frame }

    FailedJob:
      tag: 3
      since: 2
      doc: A job whose last attempt has ended, and that no handler has dealt with.
      fields:
        workId: WorkId
        piece: Frame
        policy: Policy
        attempts: Count
        end: JobEnd
        failedAt: Timestamp
        throws: { type: Count, doc: "How often its handler has thrown." }

    HandledJob:
      tag: 4
      since: 2
      doc: A job whose handler `failed` has returned. It is only kept for operators to see.
      fields: { workId: WorkId, piece: Frame, attempts: Count, problem: Text, failedAt: Timestamp }

    FailedTimer:
      tag: 5
      since: 2
      doc: A timer, or an event of a session, whose handler has thrown.
      fields: { name: TimerName, dueAt: Timestamp, failedAt: Timestamp, throws: Count, events: SessionEvents? }

    Schedule:
      tag: 6
      since: 2
      doc: A timer that repeats.
      fields:
        name: TimerName
        rule: Rule
        at: { type: Timestamp, doc: "When it is due next." }
        awaitsZone: { type: bool, doc: "If set, it is due at the first time of its rule after `at`." }

    Zone:
      tag: 7
      since: 2
      doc: A time zone, by its name in lower case. No member reads its own data about zones.
      fields: { zone: Text, rules: ZoneRules }

    WantedZone:
      tag: 8
      since: 2
      doc: A time zone whose rules the leader is to write into the log.
      fields: { zone: Text }

    Migration:
      tag: 9
      since: 2
      doc: The change of version that is under way.
      fields:
        from: Version
        to: Version
        step: Step
        after: { type: Row?, doc: "The last row that the step has looked at." }
        closed: { type: "list<u16, TableTag>", doc: "The tables that only the migration may use." }
        isOrdered: { type: bool?, since: 3, doc: "If true, events wait for closed tables, and there is an undo log." }
        cancelledJobs: { type: Count?, since: 3, doc: "How many jobs it has cancelled. No undo brings them back." }

    Problem:
      tag: 10
      since: 2
      doc: >-
        What a handler has thrown. Versions of Node word errors differently, so no digest has it and it decides nothing.
      fields: { name: TimerName, text: Text }

    Waiting:
      tag: 11
      since: 3
      doc: An event whose handler has met a closed table. It has the name that its failure would have.
      fields:
        at: { type: Timestamp, doc: "Events run in the order of this time." }
        position: { type: Count, doc: "Orders the events of one time." }
        name: TimerName
        event: Event

    UndoPart:
      tag: 12
      since: 3
      doc: Takes back a part of one batch of a migration. The parts of a batch are applied together.
      fields:
        batch: Count
        part: Count
        changes: { type: "list<u16, RowChange>", doc: "No two changes of a batch have the same key." }

    UndoTimer:
      tag: 13
      since: 3
      doc: A timer as it was before a migration changed it. It is closed like a table.
      fields:
        name: TimerName
        at: { type: Timestamp?, doc: "Absent if it was not set." }
        rows: { type: "list<u8, Row>", doc: "Its schedule and its failure, as far as it had them." }

    JobDetail:
      tag: 14
      since: 3
      doc: What few jobs have. The row ends with its job.
      fields:
        workId: WorkId
        key: { type: Text?, doc: "The idempotency key that the service has given it." }
        isSplit: { type: bool, doc: "Whether it was a part of a combined job that has failed. It runs alone then." }

    JobPart:
      tag: 15
      since: 3
      doc: A job that is a part of the head of its line. It has the fields of the row `Queued` that it was.
      fields: { line: Text, workId: WorkId, piece: Frame }

  # The payloads of a record `Commands` whose session is the nil UUID. Its caller names the operator.
  order:
    ChangeRows:
      tag: 1
      since: 2
      doc: Makes all these changes, or none.
      fields:
        changes: { type: "list<u16, RowChange>", doc: "In order." }
        onlyNew: { type: bool, doc: "Whether a put leaves a row as it is if its key exists." }

    ChangeJobs:
      tag: 2
      since: 2
      doc: Does the same to some jobs.
      fields:
        action: Action
        workIds: { type: "list<u16, WorkId>", doc: "Those that the action does not apply to are left out." }

    ChangeTimers:
      tag: 3
      since: 2
      doc: Does the same to some timers.
      fields:
        action: Action
        names: { type: "list<u16, TimerName>", doc: "Those that the action does not apply to are left out." }

    PutZone:
      tag: 4
      since: 2
      doc: The leader's answer to a wanted zone.
      fields:
        zone: Text
        rules: { type: ZoneRules?, doc: "Absent if the leader does not know the zone." }
