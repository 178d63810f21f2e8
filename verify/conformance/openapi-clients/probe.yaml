# Has each type that JSON writes in its own way. Without the lines that have "# new", it is the release before.

protocol: probe
doc: A service that returns what it gets.

versions:
  1: { status: draft, packing: byte, doc: "The first release." }
  2: { status: draft, packing: byte, doc: "Adds all that a compatible release may add." } # new

frame: { version: u8, tag: u8 }

statuses:
  Missing: 404
  Gone: 410 # new

types:
  Text: { type: string<u16>, example: a, doc: "Any text." }
  Size: { type: u32, example: 1, doc: "A number." }
  Count: { type: u53, example: 1, doc: "A number." }
  Huge: { type: u64, example: 1, doc: "A number." }
  Names: { type: "list<u8, Text>", doc: "A list of texts." }
  Counts: { type: "list<u8, Count>", doc: "A list of numbers." }

  Color:
    doc: An enum.
    enum: u8
    values:
      Red: { tag: 1, doc: "A value." }
      Green: { tag: 2, doc: "A value." }
      Blue: { tag: 3, since: 2, doc: "A value." } # new

  Mode:
    doc: An enum that keeps unknown values.
    enum: u8
    unknown: keep
    values:
      Fast: { tag: 1, doc: "A value." }
      Slow: { tag: 2, since: 2, doc: "A value." } # new

  Shape:
    doc: A union whose cases have the same fields.
    union: u8
    cases:
      Circle: { tag: 1, doc: "A case.", fields: { size: Size } }
      Square: { tag: 2, doc: "A case.", fields: { size: Size } }
      Star: { tag: 3, since: 2, doc: "A case.", fields: { size: Size } } # new

  Extra:
    doc: A union that keeps unknown cases.
    union: u8
    size: u8
    unknown: keep
    cases:
      Label: { tag: 1, doc: "A case.", fields: { text: Text } }
      Blank: { tag: 2, doc: "A case." }
      Weight: { tag: 3, since: 2, doc: "A case.", fields: { grams: Size } } # new

  Sample:
    doc: One value of each type.
    struct:
      flag: { type: bool, example: true, doc: "A flag." }
      tiny: { type: i8, example: 1, doc: "A number." }
      small: { type: u16, example: 1, doc: "A number." }
      signed: { type: i32, example: 1, doc: "A number." }
      unsigned: Size
      exact: { type: i53, example: 1, doc: "A number." }
      count: Count
      wide: { type: i64, example: 1, doc: "A number." }
      huge: Huge
      single: { type: f32, example: 0.5, doc: "A float." }
      precise: { type: f64, example: 0.5, doc: "A float." }
      celsius: { type: i32, scale: 0.001, example: 21.5, doc: "A scaled number." }
      text: Text
      data: { type: bytes<u8>, example: "00ff", doc: "Bytes." }
      id: { type: uuid, example: 0b9e2c64-5d0f-4c1a-9a37-6a5f1f0d7e21, doc: "An id." }
      color: Color
      mode: Mode
      shape: Shape
      extra: Extra
      counts: Counts
      labels: { type: "map<u8, Text, Size>", doc: "A map." }
      note: Text?
      level: { type: "null<255, u8>", example: 1, doc: "A number or null." }
      limit: { type: Size, when: color=Green }
      place: { type: "Text?", since: 2, ignorable: true } # new

messages:
  command:
    Echo: { tag: 1, doc: "Returns its sample.", fields: { sample: Sample } }
    Refuse: { tag: 2, doc: "Is refused.", fields: { wish: Text } }
    Order: { tag: 3, doc: "Adds work." }

  result:
    Echoed:
      tag: 1
      doc: The sample.
      fields:
        sample: Sample
        echoedBy: { type: "Text?", since: 2, ignorable: true } # new

    Ordered: { tag: 2, doc: "The work waits." }
    Missing: { tag: 3, doc: "A refusal.", fields: { count: Count } }
    Gone: { tag: 4, since: 2, doc: "A refusal with a status of its own." } # new
    Locked: { tag: 5, since: 2, doc: "A refusal with the usual status." } # new

  query:
    Newest: { tag: 1, doc: "A sample with the newest values and cases." }
    Find: { tag: 2, doc: "Returns its fields.", fields: { names: Names, counts: Counts, huge: Huge, shape: "Shape?" } }

  queryResult:
    Latest: { tag: 1, doc: "The sample.", fields: { sample: Sample } }
    Nothing: { tag: 2, doc: "There is no sample." }
    Found: { tag: 3, doc: "The fields.", fields: { names: Names, counts: Counts, huge: Huge, shape: "Shape?" } }

  work:
    Weigh:
      tag: 1
      doc: Weigh something.
      fields:
        count: Count
        scale: { type: "Text?", since: 2, ignorable: true } # new

  workResult:
    Weighed: { tag: 1, doc: "The weight.", fields: { grams: Count } }
    Broken: { tag: 2, doc: "There is no weight." }

flows:
  echo: { ask: Echo, answer: [Echoed] }
  order: { ask: Order, answer: [Ordered] }
  newest: { ask: Newest, answer: [Latest, Nothing] }
  find: { ask: Find, answer: [Found] }
  weigh: { ask: Weigh, answer: [Weighed, Broken] }

  refuse:
    ask: Refuse
    answer: [Ordered]
    refusal:
      - Missing
      - Gone # new
      - Locked # new
