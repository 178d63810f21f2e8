# yaml-language-server: $schema=./meta-schema.json
#
# runtime/storage/state/README.md describes the directory, and the keys under which the values are stored.

protocol: hawserstate
doc: What a member with its state on disk stores beside the rows, which keep the bytes of the service's own schema.

versions:
  1: { status: frozen, packing: byte, doc: "The first format." }
  2: { status: frozen, packing: byte, doc: "Only for a KeyAnswer with claimsDigest, which needs format 6 of the log." }

frame:
  version: u8
  tag: u8
  byteOrder: big
  maxSize: 256MiB
  trailing: reject

types:
  Count: { type: u53, example: 3, doc: "How many there are." }
  Bytes: { type: u53, unit: bytes, example: 120, doc: "A size." }
  Name: { type: string<v32>, example: keys/names, doc: "The name of a tree, a file or a job type." }
  TreeId: { type: u32, example: 2, doc: "Begins all stored keys of a tree. No id is used twice." }
  Time: { type: f64, example: 1767225600000, doc: "Milliseconds since 1970, by the service's time." }

  CheckpointFile:
    doc: One of RocksDB's files.
    struct:
      name: Name
      byteLength: Bytes
      digest: { type: string<u8>, example: e3b0c44298fc1c14, doc: "Its SHA-256, in hex." }

  TreeSummary:
    doc: A sorted map in the files.
    struct:
      name: Name
      id: TreeId
      size: Count
      hasDeletions: { type: bool, doc: "Whether scans may have to skip deleted keys." }

  TreesSummary:
    doc: All trees in the files.
    struct:
      lastId: TreeId
      used: { type: "list<u32, TreeSummary>", doc: "The trees that are not empty." }
      dropped: { type: "list<u32, TreeId>", doc: "The trees whose keys have yet to be deleted." }

  KeysSummary:
    doc: The idempotency keys.
    struct:
      bytes: { type: Bytes, doc: "As their limit counts them." }
      firstExpiry: { type: Time, doc: "No key expires earlier, so a scan need not skip the deleted ones." }
      versions: { type: "list<u32, KeyVersion>", doc: "The versions that their answers have, or have had." }

  KeyVersion:
    doc: The answers of idempotency keys in one version of the service's schema.
    struct:
      version: { type: u32, example: 1, doc: "0 if the code that stored the answers could not read them." }
      lastExpiry: { type: Time, doc: "No such key expires later." }

  RowVersion:
    doc: The rows of a table in one version of the service's schema.
    struct:
      version: { type: u32, example: 1, doc: "The version in their frames." }
      count: Count

  SumsSummary:
    doc: The size and the digest of a set of tables.
    struct:
      bytes: Bytes
      heapBytes: { type: i53, unit: bytes, example: 120, doc: "About the heap that the rows would take in memory." }
      low: { type: i32, example: 7, doc: "The low half of the digest." }
      high: { type: i32, example: -7, doc: "The high half of the digest." }

  KeySignature:
    type: string<u8>
    example: e3b0c44298fc1c14
    doc: A digest of how the writing code computes a tree's keys from the stored rows, in hex.

  BuildSummary:
    doc: How far an index is built. It has the rows up to a key of the table, or none if both forms are absent.
    struct:
      afterNumber: { type: f64?, example: 7, doc: "That key, if it is a number." }
      afterText: { type: bytes<v32>?, example: { hex: "61 00" }, doc: "Any other key, in UTF-16, little-endian." }
      doneRows: Count

  IndexSummary:
    doc: An index of a table.
    struct:
      name: Name
      tree: Name
      signature: KeySignature
      uniqueFields: { type: u8, example: 1, doc: "How many of its first fields are known to be unique together, or 0." }
      isReadByLog:
        type: bool
        doc: "Only hawser 0.5.0 uses it: whether a call in the log has read an index with this name."
      build: { type: BuildSummary?, doc: "Absent if the index is complete." }

  TableSummary:
    doc: A table that has rows.
    struct:
      isSystem: { type: bool, doc: "Whether it is a system table." }
      tag: { type: u32, example: 1, doc: "The tag of its rows." }
      bytes: Bytes
      tree: { type: Name, doc: "The tree that has the rows by their keys." }
      signature: KeySignature
      indexes: { type: "list<u16, IndexSummary>", doc: "Also those that are being built." }
      groups: { type: "map<u32, Name, Bytes>", example: { Mail: 3 }, doc: "The bytes of each job type, if counted." }
      versions: { type: "list<u32, RowVersion>", doc: "Empty for a system table." }

  TablesSummary:
    doc: What a start would otherwise learn by reading every row.
    struct:
      sums: { type: "list<u8, SumsSummary>", doc: "Of the limited rows, the unlimited ones, and the texts of errors." }
      tables: { type: "list<u32, TableSummary>", doc: "The service's own by their tags, and then the system tables." }
      systemFormat: { type: u8, example: 2, doc: "The version of hawsertables that can hold the system tables." }

  StateSummary:
    doc: Describes the content of a checkpoint's files.
    struct: { trees: TreesSummary, keys: KeysSummary, tables: TablesSummary }

messages:
  checkpoint:
    Manifest:
      tag: 1
      doc: The file `manifest` of a checkpoint. It is written last, and a snapshot has its digest.
      fields:
        storeId: { type: uuid?, example: 89abcdef-4567-8023-8000-000000000000, doc: "Absent if it has none yet." }
        files: { type: "list<u32, CheckpointFile>", doc: "All other files of the directory." }
        state: StateSummary

  value:
    KeyAnswer:
      tag: 1
      doc: The first answer of an idempotency key, stored under its expiry and its name.
      fields:
        fingerprint: { type: u53, example: 81985529216486, doc: "As in the record Key of a snapshot." }
        index: { type: u53, example: 7, doc: "The entry that applied the command." }
        result: { type: bytes<v32>?, example: { hex: "01 01" }, doc: "Absent if there was none that could be sent." }
        claimsDigest: { type: u53?, since: 2, example: 81985529216486, doc: "As in the record Key of a snapshot." }

    KeyExpiry:
      tag: 2
      doc: When an idempotency key expires, stored under its name.
      fields: { at: Time }

    KeySum:
      tag: 3
      doc: The size of the idempotency keys of an owner or a tenant.
      fields: { bytes: Bytes }

    LongKey:
      tag: 4
      doc: The value of a key that is too long for the store, with the part of the key that was cut off.
      fields:
        tail: { type: bytes<v32>, example: { hex: "61 00" }, doc: "In UTF-16, little-endian." }
        value: { type: bytes<v32>, example: { hex: "01 01" }, doc: "The value itself." }

  note:
    Checked:
      tag: 1
      doc: The file `checked`, with the position of the background check.
      fields:
        last: { type: u53, example: 12, doc: "The number of the file that was checked last." }
        end: { type: u53, example: 40, doc: "The number of the last file of this round." }

    Damage:
      tag: 2
      doc: The file `damage` of a cluster's member, which must fetch its state again.
      fields: { problem: { type: string<v32>, example: 000012.sst is damaged, doc: "For the operator." } }

    Source:
      tag: 3
      doc: The file `source`, which names the member from which this one last fetched a checkpoint.
      fields:
        memberId: { type: string<v32>, example: a, doc: "That member's name." }
        isAvoided: { type: bool, doc: "Whether a read has failed here since." }

  transfer:
    ChunkHead:
      tag: 1
      doc: Precedes each chunk of the full snapshot that a member makes from its checkpoint for a member in memory.
      fields:
        byteLength: { type: u32, range: ..268435456, example: 5, doc: "An empty chunk ends the snapshot." }
        digest:
          type: bytes[32]
          example: { hex: e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855 }
          doc: The chunk's SHA-256.
