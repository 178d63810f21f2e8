protocol: better
doc: a protocol.
versions:
  1: { status: draft, packing: byte, doc: "The first one" }
frame: { version: u8, tag: u8 }
types:
  Colour:
    doc: Painted on the front!
    enum: u8
    unknown: reject
    values:
      Red: { tag: 1, doc: "like a rose." }
      Blue: { tag: 2, doc: "Like the sky (mostly.)" }
messages:
  client:
    Paint:
      tag: 1
      doc: Whether it is "new."
      fields:
        colour: { type: Colour, doc: "`red` is the first, and so on" }
flows:
  ask: { ask: Paint, answer: [Paint], doc: "Grün?" }
# ---
# doc-sentence.yaml:2:6 warning L010 doc: a doc should start with a capital letter, but this one starts with "a"
#   |
# 2 | doc: a protocol.
#   |      ^^^^^^^^^^^ begin with "A", or with another word
#
# doc-sentence.yaml:4:43 warning L010 doc: a doc should end like a sentence
#   |
# 4 |   1: { status: draft, packing: byte, doc: "The first one" }
#   |                                           ^^^^^^^^^^^^^^^ end it with a full stop
#
# doc-sentence.yaml:12:27 warning L010 doc: a doc should start with a capital letter, but this one starts with "l"
#    |
# 12 |       Red: { tag: 1, doc: "like a rose." }
#    |                           ^^^^^^^^^^^^^^ begin with "L", or with another word
#
# doc-sentence.yaml:20:38 warning L010 doc: a doc should end like a sentence
#    |
# 20 |         colour: { type: Colour, doc: "`red` is the first, and so on" }
#    |                                      ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ end it with a full stop
