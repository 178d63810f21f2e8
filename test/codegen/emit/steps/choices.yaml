protocol: choices
doc: Fields that others decide about, messages with several tags, and the schema's own functions.

frame:
  heads:
    question:
      id: { type: u16, example: 7, doc: "The answer repeats it." }
      kind: { type: tag<u8>, doc: "Which message." }
      state: State
      flags: { type: Flags, inline: true }
    answer:
      id: { type: u16, example: 7, doc: "That of the question." }

functions: ./choices-functions.ts

types:
  State:
    doc: A state.
    enum: u8
    unknown: keep
    values: { Good: { tag: 0, doc: "Good." }, Bad: { tag: 1, doc: "Bad." } }
  Flags:
    doc: What follows.
    struct:
      hasName: { type: bit, doc: "Whether there are names." }
      mode: { type: u3, example: 1, doc: "More than 0 if there is a limit." }
      reserved: { type: u4, value: 9, doc: "Always 9." }
  Backwards: { type: function<backwards>, example: olleh, doc: "A text from back to front." }

messages:
  question:
    Ask:
      tag: [1, 2]
      doc: Asks for something.
      fields:
        first: { type: string<u8>, when: hasName, example: ann, doc: "A name." }
        last: { type: string<u8>, when: hasName, example: lee, doc: "Another." }
        limit: { type: u16, when: mode, example: 5, doc: "How many." }
        reason: { type: string<u8>, when: state=Bad, example: why, doc: "Why." }
        fine: { type: u8, when: state!=Bad, example: 1, doc: "How fine." }
        value: { type: bytes<u8>, by: state, cases: { Good: u16, "Bad": string<u8> }, example: a, doc: "It depends." }
        more: { type: u8, when: rest, example: 1, doc: "More." }
    Stop: { tag: 3, doc: "Stops.", fields: { word: Backwards } }
  answer:
    Answer:
      doc: The only answer.
      fields:
        words: { type: "list<u8, Backwards>", doc: "Words." }
        sum: { type: "check<bytes[2], xor, id>", doc: "The sum of all before it." }
