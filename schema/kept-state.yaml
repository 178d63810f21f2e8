# yaml-language-server: $schema=./meta-schema.json
#
# The label that an engine stores beside the state from before an upgrade or a rollback.

protocol: hawserkept
doc: Describes a kept state, so that a server can list it and delete it without reading it.

versions: { 1: { status: frozen, packing: byte, doc: "The first format." } }

frame:
  version: u8
  tag: u8
  byteOrder: big
  trailing: reject

types:
  Timestamp: { type: i53, as: instant, unit: ms, example: 1767225600000, doc: "Milliseconds since the Unix epoch." }

messages:
  kept:
    KeptLabel:
      tag: 1
      doc: A leader has kept this state before it proposed a change of version. The change may have failed afterwards.
      fields:
        fromVersion: { type: u32, example: 1, doc: "The version of the state." }
        toVersion: { type: u32, example: 2, doc: "The version that was to become active." }
        index: { type: u53, example: 7, doc: "The last entry of the log that the state contains." }
        epoch: { type: u53, example: 81985529216486, doc: "The random number of the leadership that made that entry." }
        keptAt: { type: Timestamp, doc: "By the clock of the leader." }
        expiresAt: { type: Timestamp, doc: "From then on a running server deletes the state." }
