protocol: flags
doc: Flags that fill a byte, so that a structure can follow them.
versions:
  1: { status: draft, packing: bit, doc: "The only one." }
frame: { tag: u8 }

types:
  Point: { doc: "A place.", struct: { x: { type: u8, example: 1, doc: "Across." } } }

messages:
  client:
    Move:
      tag: 1
      doc: Moves something.
      fields:
        a: { type: bool, doc: "Flag 7." }
        b: { type: bool, doc: "Flag 6." }
        c: { type: bool, doc: "Flag 5." }
        d: { type: bool, doc: "Flag 4." }
        e: { type: bool, doc: "Flag 3." }
        f: { type: bool, doc: "Flag 2." }
        g: { type: bool, doc: "Flag 1." }
        h: { type: bool, doc: "Flag 0." }
        to: Point
        urgent: { type: bool, doc: "Whether it hurries." }
        name: { type: string<u8>?, example: a, doc: "What moves." }
