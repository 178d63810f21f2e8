# yaml-language-server: $schema=./meta-schema.json
#
# The cursor of a page of rows. Callers get it in base64url, and must not look inside.

protocol: hawsercursor
doc: A place between two keys of a table or an index. It is the place just below the key that it has.

versions:
  1: { status: frozen, packing: byte, doc: "The first format." }
  2: { status: frozen, packing: byte, doc: "Encrypts a cursor of version 1. A log in format 6 has these." }

frame:
  version: u8
  tag: u8
  byteOrder: big
  trailing: reject

types:
  Order:
    type: u32
    example: 2166136261
    doc: >-
      The CRC-32 of a text that describes the table, the fields of its index and the direction, which finds a cursor of
      another list.

messages:
  cursor:
    NumberCursor:
      tag: 1
      doc: For a key that is one number.
      fields:
        order: Order
        key: { type: i53, example: 17, doc: "The number." }

    TextCursor:
      tag: 2
      doc: For any other key.
      fields:
        order: Order
        key:
          type: "list<u32, u16>"
          count: ..1048576
          example: [97, 0]
          doc: The code units of the string by which the key sorts. They need not be valid UTF-16.

    SealedCursor:
      tag: 3
      since: 2
      doc: What a caller gets.
      fields:
        box:
          type: bytes<u32>
          length: ..2098176
          example: twenty-four secret bytes
          doc: >-
            A frame PaddedCursor in AES-128 key wrap with padding (RFC 5649). The key is HKDF-SHA-256 of the store's
            `cursorSecret`, without a salt, and with the info "hawser page cursor".

    PaddedCursor:
      tag: 4
      since: 2
      doc: The content of a SealedCursor.
      fields:
        cursor:
          type: bytes<u32>
          length: ..2097664
          example: a frame
          doc: A frame NumberCursor or TextCursor of version 1.
        padding: { type: bytes<u8>, example: { hex: "00 00" }, doc: "Zeros, up to the next multiple of 64 bytes." }
