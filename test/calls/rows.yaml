protocol: rows
doc: PostgreSQL's simple queries as a flow, for a connection whose login is over.

imports:
  ../../schema/protocols/postgresql.yaml: [frontend, backend]

frame:
  maxSize: 1GiB
  head:
    kind: { type: "tag<string[1]>", doc: "A letter that says what the message is." }
    length: { type: length<u32+4>, doc: "The bytes from here to the end of the message, with these four." }

flows:
  query:
    ask: Query
    answer: [RowDescription, DataRow, CommandComplete, EmptyQueryResponse, ErrorResponse, ReadyForQuery]
    last: [ReadyForQuery]
    inOrder: true
