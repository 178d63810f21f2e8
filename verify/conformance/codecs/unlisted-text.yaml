# yaml-language-server: $schema=../../../schema/meta-schema.json
protocol: unlistedtext
doc: A family in which only the tag of an unlisted message takes memory of C's arena.

frame:
  head:
    kind: { type: "tag<string[4]>", doc: "Says which message follows." }

messages:
  report:
    Ping:
      tag: ping
      doc: Is listed.
    Unlisted:
      unknown: keep
      doc: Has any other tag.
      fields:
        bytes: { type: "bytes<rest>", example: { hex: "01 02" }, doc: "The content, unread." }
