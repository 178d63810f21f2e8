# C001-scale.yaml:47:13 C001 wire: version 1: frame.head.length was length<u16+4> and is length<u16+2>
#    |
# 47 |     length: length<u16+2>
#    |             ^^^^^^^^^^^^^ put it back; a different frame makes it a different protocol
#
# C001-scale.yaml:65:9 C001 wire: version 1: client.Order.text was string<words*4> and is string<words*2>
#    |
# 65 |         text: { type: "string<words*2>", example: four, doc: "A text." }
#    |         ^^^^ put string<words*4> back; frames carry no version, so add a new message with the new form
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame:
  head:
    kind: tag<u8>
    length: length<u16+4>
types:
  Option:
    doc: What a customer wants.
    union: u8
    size: u8
    unknown: keep
    cases: { Gift: { tag: 1, doc: "A gift." }, Note: { tag: 2, doc: "A note.", fields: { text: { type: string<rest>, example: a, doc: "A text." } } } }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        words: { type: u8, doc: "Four bytes each." }
        kind2: { type: u8, example: 1, doc: "Which." }
        urgent: { type: bit, doc: "Whether it hurries." }
        reserved: { type: u7, value: 0, doc: "Nothing." }
        text: { type: "string<words*4>", example: four, doc: "A text." }
        day: { type: u16, when: kind2=1, example: 7, doc: "When." }
        price: { type: u32, by: kind2, cases: { 2: u64 }, example: 7, doc: "How much." }
        options: { type: "list<rest, Option>", doc: "Wishes." }
---
protocol: shop
doc: A shop.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
frame:
  head:
    kind: tag<u8>
    length: length<u16+2>
types:
  Option:
    doc: What a customer wants.
    union: u8
    size: u8
    unknown: keep
    cases: { Gift: { tag: 1, doc: "A gift." }, Note: { tag: 2, doc: "A note.", fields: { text: { type: string<rest>, example: a, doc: "A text." } } } }
messages:
  client:
    Order:
      tag: 1
      doc: Order things.
      fields:
        words: { type: u8, doc: "Four bytes each." }
        kind2: { type: u8, example: 1, doc: "Which." }
        urgent: { type: bit, doc: "Whether it hurries." }
        reserved: { type: u7, value: 0, doc: "Nothing." }
        text: { type: "string<words*2>", example: four, doc: "A text." }
        day: { type: u16, when: kind2=1, example: 7, doc: "When." }
        price: { type: u32, by: kind2, cases: { 2: u64 }, example: 7, doc: "How much." }
        options: { type: "list<rest, Option>", doc: "Wishes." }
