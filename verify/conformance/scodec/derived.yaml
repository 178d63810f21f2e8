protocol: derived
doc: The commands of Derived in Commands.scala, whose codecs scodec derives.

frame: { tag: u8, trueByte: 0xff }

types:
  Text: { type: string<i32>, example: a, doc: "A String." }
  Flag: { type: bool, doc: "A Boolean." }
  Count: { type: i32, example: 7, doc: "An Int." }
  Item: { doc: "A case class.", struct: { name: Text, isGift: Flag, note: Text? } }
  Slot: { doc: "An Option as an element.", struct: { count: Count? } }

  Payment:
    doc: An enum of Scala, with the ordinal as its tag.
    union: u8
    cases:
      Cash: { tag: 0, doc: "Has no fields." }
      Card: { tag: 1, doc: "Has fields.", fields: { holder: Text, isVerified: Flag? } }

messages:
  command:
    Put: { tag: 0, doc: "Has an optional text.", fields: { key: Text, value: Text?, overwrites: Flag } }

    Order:
      tag: 1
      doc: Has nested types.
      fields:
        first: Item?
        items: { type: "list<i32, Item>", doc: "A List." }
        marks: { type: "list<i32, Flag>", doc: "A Vector." }
        slots: { type: "list<i32, Slot>", doc: "A List of Options." }
        payment: Payment

    Measure:
      tag: 2
      doc: Has the other types with default codecs.
      fields:
        tiny: { type: i8, example: 1, doc: "A Byte." }
        small: { type: i16, example: 2, doc: "A Short." }
        large: { type: i64, example: 3, doc: "A Long." }
        rough: { type: f32, finite: true, example: 1.5, doc: "A Float." }
        exact: { type: f64, finite: true, example: 2.5, doc: "A Double." }
        id: { type: uuid, example: 0b9e2c64-5d0f-4c1a-9a37-6a5f1f0d7e21, doc: "A UUID." }
        content: { type: bytes<i53>, example: ab, doc: "A ByteVector." }
