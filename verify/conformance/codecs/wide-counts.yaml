# yaml-language-server: $schema=../../../schema/meta-schema.json
protocol: widecounts
doc: Lists whose counts are earlier fields of 64 bits, which no list can exceed, so encoders have no error for them.

frame: { tag: u8 }

types:
  Count: { type: u53, example: 2, doc: "Says how many follow." }

messages:
  report:
    Plain:
      tag: 1
      doc: The list stands in the message.
      fields:
        count: Count
        values: { type: "list<count, u8>", example: [1, 2], doc: "Follow their count." }
