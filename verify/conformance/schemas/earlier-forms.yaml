protocol: earlier
doc: Fields and aliases that have grown, become optional or got another name.

versions:
  1: { status: frozen, packing: bit, doc: "The narrow forms." }
  2: { status: frozen, packing: byte, doc: "Wider ones." }
  3: { status: draft, packing: byte, doc: "Today's." }

frame: { version: u8, tag: u8 }

types:
  Count:
    type: i53
    range: -5..
    before: { 2: { type: u8, range: 1..100 }, 3: { type: u16, range: 1..1000 } }
    example: 7
    doc: Has grown twice.
  Name: { type: string<v32>, before: { 3: { type: string<u8>, length: ..4 } }, example: abc, doc: "Has got longer." }
  Colour:
    doc: Keeps the numbers that a version has no name for.
    enum: u8
    unknown: keep
    values:
      Red: { tag: 1, doc: "In all versions." }
      Blue: { tag: 2, since: 2, olderAs: Red, doc: "New." }
      Grey: { tag: 3, removed: 3, doc: "Gone." }
  Point:
    doc: Its default has today's names.
    struct:
      across: { type: i32, before: { 2: { name: x, type: i8 }, 3: { name: column } }, example: -3, doc: "Renamed twice." }
      down: { type: Count }
      depth: { type: u8, since: 3, default: 9, example: 1, doc: "New." }
  Node:
    doc: Contains itself.
    depth: 4
    struct:
      weight: { type: v32, before: { 2: { type: u16le } }, example: 300, doc: "Is now a varint." }
      children: { type: "list<u16, Node>", before: { 3: { type: "list<u8, Node>", name: kids } }, doc: "More fit." }

messages:
  any:
    Numbers:
      tag: 1
      doc: Integers of all kinds.
      fields:
        isOn: { type: bool, doc: "Moves the next ones inside a byte." }
        small: { type: u32, before: { 2: { type: u8 } }, example: 200, doc: "Wider." }
        odd: { type: i32, before: { 2: { type: u24 } }, example: 70000, doc: "Wider, and with a sign." }
        large: { type: u53, before: { 3: { type: u32 } }, example: 5, doc: "As wide as a number gets." }
        count: Count
        late: { type: u16?, before: { 2: { type: u8 } }, example: 3, doc: "Wider and optional." }
    Lists:
      tag: 2
      doc: Numbers inside other values.
      fields:
        items:
          type: "list<u16, u32>"
          count: ..300
          before: { 2: { type: "list<u8, u8>", count: ..3 } }
          example: [1, 2]
          doc: Longer, and with wider elements.
        byName:
          type: "map<u8, Name, null<0, u32>>"
          before: { 3: { type: "map<u8, Name, null<0, u16>>" } }
          example: { a: 1 }
          doc: With wider values.
        boxed: { type: "sized<u8, z32>", before: { 2: { type: "sized<u8, i16>" } }, example: -2, doc: "In a length." }
    Optionals:
      tag: 3
      doc: Values of all kinds that were required.
      fields:
        text: { type: Name?, before: { 2: { type: Name, name: label } } }
        bytes: { type: bytes<u8>?, before: { 2: { type: bytes<u8> } }, example: ab, doc: "Bytes." }
        colour: { type: Colour?, before: { 2: { type: Colour } } }
        point: { type: Point?, before: { 3: { type: Point } } }
        list: { type: "list<u8, Count>?", before: { 2: { type: "list<u8, Count>" } }, doc: "A list." }
        isSet: { type: bool?, since: 2, default: true, before: { 3: { type: bool } }, doc: "A flag that came later." }
    Records:
      tag: 4
      doc: Fields that come and go.
      fields:
        tree: Node
        old: { type: u8, removed: 2, default: 0, ignorable: true, example: 1, doc: "Gone." }
        origin: { type: Point, since: 2, default: { across: 1, down: 2, depth: 9 }, doc: "Where it begins." }
    Signed:
      tag: 5
      doc: Older versions refuse a negative number.
      fields:
        number: { type: i53, before: { 3: { type: u32 } }, example: 1, doc: "Has got a sign." }
