protocol: better
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { version: u8, tag: u8 }
types:
  # lint: allow L016, L013: as the format has it
  Text: { type: string<i32>, example: a, doc: "What is said." }
  Blob: { type: bytes<i32>, example: a, doc: "Anything." } # lint: allow L013 L016
  # Another comment may stand between.
  # lint: allow L019
  # A third one.
  Colour:
    doc: of a thing.
    enum: u8
    values:
      # lint: allow L010
      Red: { tag: 1, doc: "like a rose." }
      Blue: { tag: 2, doc: "like the sky." }
messages:
  client:
    Ping: { tag: 1, doc: "Are you there?", fields: { text: Text, blob: Blob, colour: Colour } }
# ---
# allowed.yaml:14:10 warning L010 doc: a doc should start with a capital letter, but this one starts with "o"
#    |
# 14 |     doc: of a thing.
#    |          ^^^^^^^^^^^ begin with "O", or with another word
#
# allowed.yaml:19:28 warning L010 doc: a doc should start with a capital letter, but this one starts with "l"
#    |
# 19 |       Blue: { tag: 2, doc: "like the sky." }
#    |                            ^^^^^^^^^^^^^^^ begin with "L", or with another word
