protocol: conditions
doc: Fields that a version lacks, with a default and each kind of condition.

versions:
  1: { status: frozen, packing: byte, doc: "The first." }
  2: { status: frozen, packing: byte, doc: "Adds fields with conditions." }
  3: { status: draft, packing: byte, doc: "Adds more, and removes some." }

frame: { version: u8, tag: u8 }

types:
  Cell: { type: u8, example: 2, doc: "A number." }
  Small: { type: u8, range: ..2, example: 1, doc: "A number that is often 0." }
  Name: { type: string<u8>, example: a, doc: "A text." }
  Point: { doc: "A struct.", struct: { x: Cell, y: Cell } }
  Options: { doc: "Has a flag.", struct: { isOn: { type: bool, doc: "Whether more follows." } } }
  Colour: { doc: "An enum.", enum: u8, values: { Red: { tag: 0, doc: "One." }, Blue: { tag: 1, doc: "The other." } } }
  Scaled: { doc: "Depends on a field around it.", struct: { scale: { type: Cell, when: width, since: 2, default: 0 } } }

messages:
  client:
    Outer: { tag: 1, doc: "The condition is outside of the type.", fields: { width: Small, scaled: Scaled } }

    Earlier:
      tag: 2
      doc: The condition is a field of all versions.
      fields:
        kind: Small
        old: { type: Cell, when: kind=2, removed: 3, default: 7 }
        name: { type: Name, when: "kind=1,2", since: 2, default: none }
        point: { type: Point, when: kind!=1, since: 2, default: { x: 1, y: 2 } }
        cells: { type: "list<u8, Cell>", when: kind>=1, since: 2, default: [], doc: "A list." }
        ratio: { type: f32, when: kind, since: 3, default: 0.1, example: 2, doc: "A float." }

    Both:
      tag: 3
      doc: The condition is as new as the field.
      fields:
        mode: { type: Small, since: 2, default: 0 }
        cell: { type: Cell, when: mode=1, since: 2, default: 5 }
        note: { type: "null<-1, string<i8>>", when: mode=1, since: 2, default: null, example: a, doc: "Absent by default." }

    Flagged:
      tag: 4
      doc: Old and new fields share a flag.
      fields:
        hasMore: { type: bool, doc: "Whether the others follow." }
        old: { type: Cell, when: hasMore, removed: 3, default: 1 }
        first: { type: Cell, when: hasMore }
        second: { type: Name, when: hasMore, since: 2, default: none }

    Short:
      tag: 5
      doc: Can end before each field.
      fields:
        first: { type: Cell, when: rest }
        second: { type: Cell, when: rest, since: 2, default: 3 }
        third: { type: Cell, when: rest, since: 3, default: 4 }

    Kinds:
      tag: 6
      doc: Has conditions on other kinds of fields, and a default that is not in its shortest form.
      fields:
        options: Options
        colour: Colour
        label: Name
        hasPoint: { type: bool, doc: "Whether a point follows." }
        place: { type: Point, when: hasPoint }
        a: { type: Cell, when: options.isOn, since: 2, default: 1 }
        b: { type: Cell, when: colour=Blue, since: 2, default: 2 }
        c: { type: Cell, when: label=a, since: 2, default: 3 }
        d: { type: Cell, when: hasPoint, since: 2, default: 4 }
        address: { type: ipv6, since: 2, default: "2001:0db8:0::1", example: "::1", doc: "An address." }

    Switched:
      tag: 7
      doc: Keeps an old flag in the message.
      fields:
        isOn: { type: bool, doc: "Whether it shines." }
        level: { type: Cell, when: isOn=true, since: 2, default: 100 }
