# yaml-language-server: $schema=../../schema/meta-schema.json
#
# A schema with every payload of a session, for payload-codecs.slow.test.ts.

protocol: tally
doc: Commands, queries, server requests and snapshots of tallies.

versions:
  1: { status: draft, packing: byte, doc: "The only format; the bytes carry no version." }

frame:
  tag: u8
  byteOrder: big
  trailing: reject

types:
  Serial:
    type: i53
    example: 17
    doc: "The number of a command, which is also the amount that it adds. It is unique in the session."

  Count: { type: i53, example: 17, doc: "A number of things." }
  WorkId: { type: u53, range: 1.., example: 7, doc: "Names a job: 1, 2, 3, …" }
  Filling: { type: bytes<u32>, length: ..2000000, example: hello, doc: "Makes a message long." }
  # lint: allow L020, the text that sessions have: see schema/log.yaml
  SessionId: { type: string<u8>, example: 0b9e2c64-5d0f-4c1a-9a37-6a5f1f0d7e21, doc: "Names a session." }

messages:
  command:
    Add:
      tag: 1
      doc: Add one to the tally of the session. The result is Added.
      fields:
        serial: Serial
        filling: Filling

    Refuse:
      tag: 2
      doc: Cause a refusal.

    Call:
      tag: 3
      doc: Request notices for this session. The result is Done.
      fields:
        times: { type: u16, example: 3, doc: "How many." }

    Offer:
      tag: 4
      doc: Add work for any session that can do it. The result is Done.
      fields:
        times: { type: u16, example: 3, doc: "How many jobs." }

    Finish:
      tag: 5
      doc: Say that a job is done. The result is Done, with a count of one if the session had the work.
      fields:
        workId: WorkId

  result:
    Added:
      tag: 1
      doc: The command was counted.
      fields:
        serial: Serial
        count: { type: Count, doc: "The number of the session's counted commands, including this one." }

    Done:
      tag: 2
      doc: The number of sent notices, or of added or finished jobs.
      fields:
        count: Count

  query:
    Read:
      tag: 1
      doc: Ask for the tally of a session. Refused if the session does not exist.
      fields:
        sessionId: SessionId

    Fetch:
      tag: 2
      doc: Ask for a long answer.
      fields:
        length: { type: u32, example: 5, doc: "Bytes of the filling." }

  queryResult:
    Tally:
      tag: 1
      doc: The tally of a session.
      fields:
        count: { type: Count, doc: "Commands that were counted." }
        sum: { type: i53, example: 153, doc: "The sum of their serials." }
        notices: { type: Count, doc: "Notices that were sent." }

    Filled:
      tag: 2
      doc: A long answer.
      fields:
        filling: Filling

  serverRequest:
    Notice:
      tag: 1
      doc: A requested notice.
      fields:
        number: { type: Count, doc: "1, 2, 3, … in the session." }

    Work:
      tag: 2
      doc: A job for this session.
      fields:
        workId: WorkId

  snapshot:
    SessionTally:
      tag: 1
      doc: The tally of a session.
      fields:
        sessionId: SessionId
        count: { type: Count, doc: "Commands that were counted." }
        sum: { type: i53, example: 153, doc: "The sum of their serials." }
        notices: { type: Count, doc: "Notices that were sent." }

    OpenWork:
      tag: 2
      doc: A job that is not done.
      fields:
        workId: WorkId

    Totals:
      tag: 3
      doc: The totals of all sessions. This is the last record of a snapshot.
      fields:
        added: { type: Count, doc: "Commands that were counted." }
        offered: { type: Count, doc: "Jobs that were added." }
        finished: { type: Count, doc: "Jobs that were done." }
