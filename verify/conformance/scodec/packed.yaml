protocol: packed
doc: The commands of Packed in Commands.scala, whose codecs have flags of one bit.

versions:
  1: { status: draft, packing: bit, doc: "The only one." }

frame: { tag: u8 }

types:
  Text: { type: string<i32>, example: a, doc: "utf8_32" }
  Flag: { type: bool, doc: "bool" }
  Count: { type: i32, example: 7, doc: "int32" }
  Item: { doc: "A case class with flags.", struct: { name: Text, isGift: Flag, note: Text? } }
  Slot: { doc: "An Option as an element.", struct: { count: Count? } }
  Parcel: { doc: "Fills whole bytes.", struct: { item: Item, fill: align<1> } }

  Payment:
    doc: discriminated.by(uint8)
    union: u8
    cases:
      Cash: { tag: 1, doc: "Has no fields." }
      Card: { tag: 200, doc: "Has fields.", fields: { holder: Text, isVerified: Flag? } }

  WideFlag:
    doc: bool(8) among flags of one bit.
    enum: u8
    values:
      Clear: { tag: 0, doc: "False." }
      Set: { tag: 0xff, doc: "True." }

  Reading:
    doc: Has the other simple types after a flag.
    struct:
      isValid: Flag
      level: { type: u3, example: 5, doc: "uint(3)" }
      time: { type: i64, example: 3, doc: "int64" }
      rough: { type: f32, finite: true, example: 1.5, doc: "float" }
      exact: { type: f64, finite: true, example: 2.5, doc: "double" }
      mark: { type: "bytes[2]", value: ok }
      id: { type: uuid, example: 0b9e2c64-5d0f-4c1a-9a37-6a5f1f0d7e21, doc: "uuid" }
      content: { type: bytes<u16>, example: ab, doc: "variableSizeBytes(uint16, bytes)" }

messages:
  command:
    Put: { tag: 0x50, doc: "Has an optional text.", fields: { key: Text, value: Text?, overwrites: Flag } }

    Order:
      tag: 0x4f
      doc: Has nested types.
      fields:
        first: Item?
        items: { type: "list<i32, Item>", doc: "listOfN" }
        marks: { type: "list<u16, Flag>", doc: "vectorOfN" }
        slots: { type: "list<u8, Slot>", doc: "A List of Options." }
        payment: Payment
        fill: align<1>

    Report:
      tag: 0x52
      doc: Has a length around flags, and collections after a flag.
      fields:
        parcel: { type: "sized<i32, Parcel>", doc: "variableSizeBytes" }
        isUrgent: Flag
        sender: Text
        readings: { type: "list<i32, Reading>", doc: "listOfN" }
        payments: { type: "map<u16, Text, Payment>", doc: "listOfN of pairs" }
        hasCount: WideFlag
        count: { type: Count, when: hasCount=Set }
        fill: align<1>
