# yaml-language-server: $schema=./meta-schema.json
#
# The write-ahead files in front of the embedded store, and the record of the store that names them.

protocol: hawserahead
doc: >
  New entries of the log are written to a write-ahead file first, one behind the other, because a flush of one place on
  the disk is quick. The store in LMDB gets them later, many at a time.

versions: { 1: { status: frozen, packing: byte, doc: "As it is spoken." } }

frame:
  byteOrder: big
  maxSize: 4MiB # an entry has up to 3 MiB, and its envelope adds a few bytes
  trailing: reject
  heads:
    member:
      format: { type: u8, value: 2, doc: "Where `StoredMember` of log.yaml has its version, which is 1." }
    entry:
      mark: FileMark
      length: { type: length<u32>, doc: "The bytes that follow it." }
      headChecksum: { type: "check<u32, crc32, mark>", doc: "Covers the two fields before it." }

types:
  LogIndex: { type: u53, example: 7, doc: "A position in the replicated log, from 1; 0 is before the first entry." }
  Term: { type: u53, example: 3, doc: "Numbers the leaderships. Each one is greater than the last." }
  Checksum: { type: u32, example: 3735928559, doc: "CRC-32 (IEEE 802.3)." }

  FileMark:
    type: bytes[8]
    example: { hex: 1f 86 d0 81 88 4c 7d 65 }
    doc: >-
      The first half of the file's id. Clients never learn it, so no payload looks like a record. Its first byte is
      below 80.

  FileId:
    type: bytes[16]
    example: { hex: 1f 86 d0 81 88 4c 7d 65 9a af ea a0 c5 da d0 95 }
    doc: >-
      Names a file, in hexadecimal digits. It is chosen at random. Its second half fills the space without records, and
      has only bytes from 80 on.

messages:
  member:
    AheadMember:
      doc: >-
        Takes the place of `StoredMember` while files can have entries that the store lacks. Programs that know nothing
        of the files refuse its format, so they never miss these entries.
      fields:
        term: { type: Term, doc: "The last leadership. It grows by one at every start." }
        checksum: { type: Checksum, doc: "Covers the term as eight big-endian bytes, and the ids of the files." }
        files: { type: "list<u8, FileId>", doc: "Every file that can have such entries, oldest first." }

  entry:
    AheadEntry:
      doc: A log entry in a file. The next one begins where it ends.
      fields:
        index: LogIndex
        term: Term
        checksum:
          type: Checksum
          doc: Covers the index and the term, each as eight big-endian bytes, and the payload.
        payload: { type: bytes<u32>, example: hello, doc: "Belongs to the server, as in `StoredEntry` of log.yaml." }
        end: { type: u8, value: 0, doc: "Differs from unwritten space, so a record that lacks its end is noticed." }
