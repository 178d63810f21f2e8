# yaml-language-server: $schema=./meta-schema.json
#
# Snapshots that the members of a cluster on etcd keep on their own disks: the files, and the records about them in etcd.

protocol: hawsercopies
doc: >
  Where a cluster's snapshots are, when its members keep them on their own disks. The number in the frames continues
  that of hawserlog. So a server that knows only snapshots in etcd refuses such a store, and does not misread it.

versions:
  1: { status: frozen, packing: byte, wire: 2, doc: "The first format." }

frame:
  version: u8
  tag: u8
  byteOrder: big
  maxSize: 64MiB # a manifest of 1.8 million parts
  trailing: reject

types:
  LogIndex: { type: u53, example: 7, doc: "A position in the replicated log, from 1; 0 is before the first entry." }
  Checksum: { type: u32, example: 3735928559, doc: "CRC-32 (IEEE 802.3) of the whole record with a checksum of 0." }

  Digest:
    type: bytes[32]
    example: { hex: e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855 }
    doc: A SHA-256.

  Part:
    doc: One part of a snapshot's file.
    struct:
      byteLength: { type: u32, example: 1048576, doc: "The length of the part in the file." }
      digest: Digest

  Chunk: { type: bytes<u32>, example: hello, doc: "One chunk of a snapshot, as in hawserlog." }

messages:
  store:
    SnapshotCopy:
      tag: 1
      doc: >-
        A member's promise: this snapshot is flushed to its disk, and stays there until the record is overwritten or
        deleted.
      fields:
        index: { type: LogIndex, doc: "The last entry that the snapshot contains." }
        digest:
          type: Digest
          doc: "Names the content: the SHA-256 of the manifest, which has the digests of all parts."
        byteLength: { type: u53, example: 1048576, doc: "The length of the snapshot's file." }
        formerIndex:
          type: LogIndex
          doc: >-
            The index of the member's previous snapshot. The log keeps the entries after it for members that are late.
        isLost:
          type: bool
          doc: >-
            Whether the member has lost the file. The digest remains, so that the file is accepted if it comes back from
            a backup.
        address:
          type: string<u16>
          example: "https://10.0.0.1:7100"
          doc: Where other members fetch the snapshot.
        certificate: { type: Digest?, doc: "The SHA-256 of the member's certificate. Absent without TLS." }
        secret:
          type: bytes[32]
          example: { hex: 000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f }
          doc: A random key with which members prove that they can read this record.
        checksum: Checksum

    SnapshotFetch:
      tag: 2
      doc: In place of SnapshotCopy, while a member fetches a snapshot from another one.
      fields:
        index:
          type: LogIndex
          doc: The last entry of that snapshot. The log keeps the entries after it for a while.
        checksum: Checksum

    LogCut:
      tag: 3
      doc: In place of hawserlog's StoredClusterSnapshot, when no snapshot is in etcd.
      fields:
        index: { type: LogIndex, doc: "Entries up to this one may be deleted. Members have snapshots of them." }
        checksum: Checksum

  file:
    SnapshotManifest:
      tag: 1
      doc: Describes a snapshot's file.
      fields:
        storeId:
          type: uuid
          example: 6f1c2a0e-3f5b-4d0c-8a53-0c5d3a1f9b77
          doc: The store to whose log the snapshot belongs.
        index: { type: LogIndex, doc: "The last entry that the snapshot contains." }
        parts: { type: "list<u32, Part>", doc: "All parts, in the order in which they are in the file." }

    SnapshotPart:
      tag: 2
      doc: One part of the file.
      fields:
        chunks:
          type: "list<u32, Chunk>"
          doc: The next chunks of the snapshot, with the boundaries that the server gave them.
