# yaml-language-server: $schema=./meta-schema.json
#
# The cursor of a page of rows. Callers get it in base64url, and must not look inside.

protocol: hawsercursor
doc: A place between two keys of a table or an index. It is the place just below the key that it has.

versions:
  1: { status: frozen, packing: byte, doc: "The first format." }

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
