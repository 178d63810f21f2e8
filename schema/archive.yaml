# yaml-language-server: $schema=./meta-schema.json
#
# The files of a continuous backup. runtime/operations/archive/names.ts says how they are named.

protocol: hawserarchive
doc: >
  Each file is one frame of the family `file`. Its body is a frame of the family `content`, compressed by Brotli, and
  then encrypted if the server has a key.

versions: { 1: { status: frozen, packing: byte, doc: "The first format." } }

frame:
  byteOrder: big
  maxSize: 32MiB
  trailing: reject
  heads:
    file:
      magic: { type: "bytes[8]", value: { hex: 68 61 77 73 65 72 61 72 }, doc: "`hawserar` in ASCII." }
      format: { type: u8, value: 1, doc: "The version of this schema." }
      tag: { type: tag<u8>, doc: "How the body is protected." }
    content:
      format: { type: u8, value: 1, doc: "The same version, where the digest or the encryption covers it." }
      tag: { type: tag<u8>, doc: "What the content is." }

types:
  Bytes32:
    type: bytes[32]
    example: { hex: e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855 }
    doc: A digest, or random bytes.

  Payload: { type: bytes<u32>, example: hello, doc: "A LogEntry of hawserlog, as the store had it." }
  Body: { type: bytes<u32>, example: hello, doc: "The compressed content." }

messages:
  file:
    Plain:
      tag: 1
      doc: A file that is not encrypted.
      fields:
        digest: { type: Bytes32, doc: "The SHA-256 of the file's path in the archive, a zero byte and the body." }
        body: Body

    Encrypted:
      tag: 2
      doc: A file under AES-256-GCM. Its path in the archive is the additional data.
      fields:
        keyId:
          type: "bytes[8]"
          example: { hex: 5f1c2a0e3f5b4d0c }
          doc: Tells a wrong key from a changed file. It is derived from the key by HKDF.
        salt: { type: Bytes32, doc: "HKDF with SHA-256 derives the file's own key and nonce from it." }
        mac: { type: "bytes[16]", example: { hex: 58e2fccefa7e3061367f1d57a4e7455a }, doc: "The authentication tag." }
        body: Body

  content:
    Entries:
      tag: 3
      doc: Entries of the log that follow each other.
      fields:
        payloads: { type: "list<u32, Payload>", doc: "The oldest comes first." }

    BackupPart:
      tag: 4
      doc: The next bytes of a chain's snapshot, which has the format of hawserbackup.
      fields:
        bytes: { type: bytes<u32>, example: hello, doc: "At most 4 MiB." }

    BackupComplete: { tag: 5, doc: "All parts of the snapshot are stored. The file's name says how many there are." }
