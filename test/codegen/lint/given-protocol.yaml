protocol: bad
doc: A protocol that was there before, so that nobody can change its tags and lengths.
frame: { tag: u8 }
types:
  Kind: { doc: "What it is for.", enum: u8, values: { Low: { tag: 1, doc: "For later." }, High: { tag: 5, doc: "For now." } } }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        kind: Kind
        text: { type: string<i32>, example: a, doc: "What the answer repeats." }
        ids: { type: "list<u32, i64>", example: [1], doc: "Others that are there." }
    Pong: { tag: 3, doc: "a note." }
# ---
# given-protocol.yaml:15:26 warning L010 doc: a doc should start with a capital letter, but this one starts with "a"
#    |
# 15 |     Pong: { tag: 3, doc: "a note." }
#    |                          ^^^^^^^^^ begin with "A", or with another word
