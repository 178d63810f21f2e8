# yaml-language-server: $schema=./meta-schema.json
#
# runtime/operations/archive/README.md says how origins form a tree.

protocol: hawserorigin
doc: >
  The first file of each chain in an archive. Its frame is the uncompressed body of a `Plain` file of hawserarchive,
  also in an encrypted archive, because a server with a new key must know the older chains. It has no data of the
  service.

versions: { 1: { status: frozen, packing: byte, doc: "The first format." } }

frame:
  byteOrder: big
  maxSize: 16MiB
  trailing: reject
  heads:
    origin:
      format: { type: u8, value: 1, doc: "The version of this schema." }
      tag: { type: tag<u8>, doc: "The kind of message." }

types:
  Cause:
    doc: Why a leader began a chain.
    enum: u8
    unknown: reject
    values:
      First: { tag: 1, doc: "The archive was empty." }
      Leader: { tag: 2, doc: "The server has restarted, or another member leads." }
      Restore: { tag: 3, doc: "The store was restored." }
      Copy: { tag: 4, doc: "The store is a copy of the one that wrote the earlier chains." }
      Version: { tag: 5, doc: "Another version of the service became active." }
      Routine: { tag: 6, doc: "The last snapshot was old, or the log after it was long." }
      Gap: { tag: 7, doc: "Entries were dropped before the archive had them." }
      Repair: { tag: 8, doc: "Files were lost or damaged, or deleted chains have returned." }
      Rival: { tag: 9, doc: "Another store writes to the archive too." }
      Takeover: { tag: 10, doc: "That other store has stopped writing." }

  Position:
    doc: An entry of the log.
    struct:
      epoch: { type: u53, example: 81985529216486, doc: "The random number of the leadership that wrote the entry." }
      index: { type: u53, example: 12, doc: "Counts the entries from 1." }

  Code:
    doc: What the next leader must have in common with this one to use the same snapshot.
    struct:
      version: { type: u32, example: 2, doc: "The active version of the service." }
      exclusiveVersion:
        type: u32?
        example: 3
        doc: The code's own version, if it awaits its upgrade and cannot run beside the code of the active version.
      keyId: { type: "string<u8>?", example: 5f1c2a0e3f5b4d0c, doc: "That of the chain's encrypted files, in hex." }
      program:
        type: "string<u8>?"
        example: e3b0c44298fc1c14
        doc: A digest that earlier releases wrote. It is ignored.

messages:
  origin:
    Origin:
      tag: 1
      doc: What a leader knew about its store and the archive when it began the chain.
      fields:
        cause: Cause
        atUnixMs: { type: i53, unit: ms, example: 1767225600000, doc: "The service's time." }
        index: { type: u53, example: 12, doc: "The store's newest entry." }
        epochs: { type: "list<u8, Position>", doc: "The first entries of the store's newest epochs, oldest first." }
        branchIndex: { type: u53, example: 0, doc: "The entry at which the store was last restored or copied, or 0." }
        continues:
          type: Position?
          doc: The store's last entry that the archive had, or the entry before a restore. Absent if there was none.
        base:
          type: "string<u8>?"
          example: 000017-20300101T120000Z
          doc: The name of the chain whose snapshot this one uses. Absent if the leader stores a snapshot of its own.
        replaces:
          type: "map<u32, string<u8>, u53>"
          example: { 0123456789ab: 12 }
          doc: The writers whose histories this store has abandoned, each with its last entry that the archive knew.
        restores:
          type: "list<u8, u53>"
          example: [81985529216486]
          doc: >-
            The epochs of the last restores that have written to the archive, newest first. They outlive their chains.
        code: Code
