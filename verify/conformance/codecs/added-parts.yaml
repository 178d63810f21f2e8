protocol: added
doc: Later versions add fields with every kind of default, and values of enums with substitutes.
versions:
  1: { status: draft, packing: byte, doc: "The first." }
  2: { status: draft, packing: byte, doc: "Adds fields and values." }
  3: { status: draft, packing: byte, doc: "Adds to those." }
frame: { version: u8, tag: u8, maxSize: 300 }

types:
  State:
    doc: A closed enum, with a chain of substitutes.
    enum: u8
    values:
      Open: { tag: 0, doc: "Zero." }
      Paid: { tag: 1, doc: "The end of the chain." }
      Refunded: { tag: 5, since: 2, olderAs: Paid, doc: "The middle." }
      Disputed: { tag: 3, since: 3, olderAs: Refunded, doc: "The start." }
      Lost: { tag: 4, since: 3, doc: "Has no substitute." }
  Colour:
    doc: An open enum that shares a byte.
    enum: u4
    unknown: keep
    values:
      Red: { tag: 4, doc: "An old one." }
      Pink: { tag: 0, since: 2, olderAs: Red, doc: "A new one." }
  Limits:
    doc: A struct that grows.
    struct:
      state: State
      most: { type: u8, since: 2, default: 9, example: 1, doc: "A number." }
      next: { type: State, since: 3, default: Paid, doc: "An enum." }
  Goal:
    doc: A union.
    union: u8
    cases:
      Idle: { tag: 1, doc: "Has no fields." }
      Level: { tag: 2, doc: "Has one.", fields: { level: { type: u8, example: 1, doc: "A number." } } }
  Chain: { doc: "Contains itself.", depth: 3, struct: { next: Chain? } }

messages:
  client:
    Ask:
      tag: 1
      doc: Gains a field of each kind.
      fields:
        id: { type: u8, example: 1, doc: "The oldest field." }
        limits: Limits
        mode: { type: State, since: 2, default: Paid, doc: "An enum." }
        zero: { type: u8, since: 2, default: 0, example: 1, doc: "Needs no option." }
        urgent: { type: bool, since: 2, default: true, doc: "A flag." }
        label: { type: string<u8>, since: 2, default: none, example: a, doc: "A text." }
        data: { type: bytes<u8>, since: 2, default: ab, example: a, doc: "Bytes." }
        sizes: { type: "list<u8, u8>", since: 2, default: [1, 2], example: [1], doc: "A list." }
        tags: { type: "map<u8, string<u8>, u8>", since: 2, default: { a: 1 }, example: { b: 2 }, doc: "A map." }
        goal: { type: Goal, since: 2, default: { type: Level, level: 3 }, doc: "A union." }
        other: { type: Limits, since: 2, default: { state: Paid }, doc: "A struct." }
        extra: { type: u8, when: id=7, since: 2, default: 5, example: 1, doc: "Has a condition." }
        gain: { type: f32, since: 3, default: 0.5, example: 1, doc: "A float." }
        count: { type: "null<255, u8>", since: 3, default: 4, example: 1, doc: "Can be null." }
        note: { type: "null<-1, string<i8>>", since: 3, default: a, example: b, doc: "Can be null too." }
        chain: { type: Chain, since: 3, default: { next: {} }, doc: "Is a pointer in C." }
        address: { type: ipv4, since: 3, default: 10.0.0.1, example: 10.0.0.2, doc: "An address." }
        high: { type: u4, since: 3, default: 6, example: 1, doc: "Shares a byte." }
        low: { type: Colour, since: 3, default: Pink, doc: "Shares it too." }
    Report:
      tag: 2
      doc: Has substitutes in each place.
      fields:
        state: State
        front: Colour
        back: Colour
        history: { type: "list<u8, State>", example: [Paid], doc: "In a list." }
        last: State?
        limits: Limits
        detail: { by: state, cases: { Paid: "string<u8>" }, type: u8, example: 1, doc: "A substitute selects its case." }
        reason: { type: u8, when: limits.state=Paid, example: 1, doc: "A substitute meets its condition." }
        phase: { type: State, since: 3, default: Paid, doc: "Decides by its default." }
        later: { type: u8, when: phase=Paid, since: 3, default: 8, example: 1, doc: "A default meets its condition." }
    Retry:
      tag: 4
      doc: Loses a field, and gains fields with other conditions.
      fields:
        gone: { type: u8, removed: 3, default: 4, example: 1, doc: "Has its default for its removal." }
        hasPlace: { type: bool, doc: "Is computed." }
        place: { type: u8, when: hasPlace, example: 1, doc: "Sets the flag." }
        floor: { type: u8, when: hasPlace, since: 2, default: 5, example: 1, doc: "Follows the flag." }
        again: { type: bool, since: 2, default: true, doc: "Stays in the message." }
        times: { type: u8, when: again=true, since: 2, default: 3, example: 1, doc: "A default meets its condition." }
    Blob:
      tag: 3
      doc: Can be too large.
      fields:
        data: { type: bytes<u16>, example: a, doc: "Bytes." }
