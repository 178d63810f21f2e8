# yaml-language-server: $schema=./meta-schema.json
#
# How a worker asks for more time. schema/wire-protocol.md says how these frames travel in messages and records that exist.

protocol: hawserextension
doc: >
  The extension of an attempt's time limit. The request is the result in a FinishWork whose workId is 0, and the answer
  is the result in its ClientResponse.

versions:
  1: { status: frozen, packing: byte, doc: "The first format." }

frame:
  magic: more
  version: u8
  tag: u8
  byteOrder: big
  trailing: reject

messages:
  extension:
    Extend:
      tag: 1
      doc: Move the time limit of a running attempt, unless it is later already.
      fields:
        workId: { type: u53, example: 12, doc: "The job." }
        attempt: { type: u32, range: 1.., example: 2, doc: "The number of the attempt." }
        timeout:
          type: u32
          unit: ms
          range: 1..86400000
          example: 60000
          doc: How long the attempt may last from now, at most a day.

    Extended:
      tag: 2
      doc: The attempt goes on.
      fields:
        timeout: { type: u32, unit: ms, example: 60000, doc: "The time that is left." }

    Over:
      tag: 3
      doc: The attempt has already ended, or is not this worker's. The request has changed nothing.

    Mistake:
      tag: 4
      doc: Answers a gateway's ordinary report. The attempt has ended, and the handler of its result has shown a bug.
