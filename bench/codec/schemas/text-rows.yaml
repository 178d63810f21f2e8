# yaml-language-server: $schema=../../../schema/meta-schema.json
#
# Rows of PostgreSQL for a client that only asks for texts, as pg-protocol does. schema/protocols/postgresql.yaml has the whole protocol,
# with values in any format.

protocol: textrows
doc: The rows of PostgreSQL's results in text format.

frame:
  head:
    kind: { type: "tag<string[1]>", doc: "A letter that says what the message is." }
    length: { type: length<u32+4>, doc: "The bytes from here to the end of the message." }

types:
  Text: { type: "null<-1, string<i32>>", example: "42", doc: "A value as PostgreSQL shows it, or null." }

messages:
  backend:
    DataRow: { tag: D, doc: "A row.", fields: { columns: { type: "list<u16, Text>", doc: "Its values." } } }
