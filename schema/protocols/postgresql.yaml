# yaml-language-server: $schema=../meta-schema.json
#
# The frontend/backend protocol of PostgreSQL, version 3.0: https://www.postgresql.org/docs/current/protocol.html
#
# Covers: all messages of version 3.0, also with a `client_encoding` other than UTF8: a byte b that is not UTF-8 becomes the
# character U+10FE00 + b, and is written as that byte again. Does not cover: TLS and GSSAPI encryption, what replication
# sends inside CopyData, and the longer secret keys of version 3.2.
#
# A connection, as a grammar ("->" client to server, "<-" server to client, "*" any number):
#
#   -> (SslRequest | GssEncRequest)?, StartupMessage
#   <- Authentication, *(answer of the client, Authentication), *ParameterStatus, BackendKeyData, ReadyForQuery
#   -> Query
#   <- *(RowDescription, *DataRow, CommandComplete | CommandComplete | EmptyQueryResponse | ErrorResponse), ReadyForQuery
#   -> Parse, Bind, Describe, Execute, Sync
#   <- ParseComplete, BindComplete, RowDescription, *DataRow, CommandComplete, ReadyForQuery
#
# The server answers SslRequest and GssEncRequest with one byte, S, G or N, of the family `encryption`. Requests have the number 1234 where
# a StartupMessage has its major version.

protocol: postgresql
doc: >
  The protocol between PostgreSQL and its clients, version 3.0. A client starts a connection, proves who it is, and
  sends queries. Texts are in the encoding of the client. Only UTF-8 is shown as its letters.

frame:
  maxSize: 1GiB
  openings:
    frontend: [request, request, opening, saslStart]
    backend: [encryption, encryption]
  head:
    kind: { type: "tag<string[1]>", doc: "A letter that says what the message is." }
    length: { type: length<u32+4>, doc: "The bytes from here to the end of the message, with these four." }
  heads:
    opening:
      length: { type: length<u32+4>, doc: "The bytes of the message." }
      majorVersion: { type: u16, value: 3, doc: "The version of the protocol." }
      minorVersion: { type: u16, example: 0, doc: "The newest minor version that the client supports." }
    request:
      length: { type: length<u32+4>, doc: "The bytes of the message." }
      requestCode:
        type: tag<u32>
        doc: What the client wants. It begins with 1234 where others have their version.
    encryption:
      answer: { type: "tag<string[1]>", doc: "The only byte of the frame." }

types:
  Oid: { type: u32, example: 23, doc: "Names an object in the catalogue of the database, such as a type." }

  Name:
    type: string<zero>
    encoding: utf-8-escaped
    example: total
    doc: Up to 63 bytes, as PostgreSQL shortens names.

  Format:
    doc: How a value is written.
    enum: u16
    values:
      Text: { tag: 0, doc: "As PostgreSQL shows it to people." }
      Binary: { tag: 1, doc: "In the binary format of its type." }

  Value:
    type: null<-1, bytes<i32>>
    example: "42"
    doc: A value in its format, or null.

  TargetKind:
    doc: What a client has prepared.
    enum: u8
    values:
      Statement: { tag: 0x53, doc: "A statement, which Parse has made." }
      Portal: { tag: 0x50, doc: "A portal, which Bind has made: a statement with its parameters." }

  StartupParameter:
    doc: A setting for the connection.
    struct:
      name:
        type: string<zero>
        encoding: utf-8-escaped
        length: 1..
        example: user
        doc: The word user, database or options, or a run-time setting.
      value: { type: string<zero>, encoding: utf-8-escaped, example: ann, doc: "What the setting is to be." }

  AuthenticationRequest:
    doc: What the server wants from the client before it accepts the connection.
    union: u32
    cases:
      Ok: { tag: 0, doc: "Nothing more. The client is who it says it is." }
      KerberosV5: { tag: 2, doc: "Kerberos 5. Servers no longer ask for it." }
      CleartextPassword: { tag: 3, doc: "The password itself, in a PasswordMessage." }
      Md5Password:
        tag: 5
        doc: A PasswordMessage with a digest of password, user name and salt.
        fields: { salt: { type: "bytes[4]", example: { hex: 01 02 03 04 }, doc: "Is different for each connection." } }
      Gss: { tag: 7, doc: "GSSAPI, begun by the client." }
      GssContinue:
        tag: 8
        doc: The next step of GSSAPI or SSPI.
        fields: { data: { type: bytes<rest>, example: { hex: 60 00 }, doc: "A token of GSSAPI or SSPI." } }
      Sspi: { tag: 9, doc: "SSPI, begun by the client." }
      Sasl:
        tag: 10
        doc: A SaslInitialResponse in one of the mechanisms.
        fields:
          mechanisms:
            type: list<zero, SaslMechanism>
            doc: What the server supports, with the best first.
      SaslContinue:
        tag: 11
        doc: A SaslResponse to this challenge.
        fields: { data: { type: bytes<rest>, example: "r=abc,s=ZGVm,i=4096", doc: "The challenge." } }
      SaslFinal:
        tag: 12
        doc: Nothing more. The mechanism has ended, and Ok follows.
        fields: { data: { type: bytes<rest>, example: v=c2lnbmF0dXJl, doc: "The last word of the mechanism." } }

  SaslMechanism:
    type: string<zero>
    length: 1..
    example: SCRAM-SHA-256
    doc: How a client can prove that it knows the password.

  TransactionStatus:
    doc: The transaction of a connection.
    enum: u8
    values:
      Idle: { tag: 0x49, doc: "There is none." }
      InTransaction: { tag: 0x54, doc: "There is one." }
      Failed: { tag: 0x45, doc: "It has failed. The server refuses queries until it is rolled back." }

  Column:
    doc: Describes a column of a result.
    struct:
      name: Name
      tableOid: { type: Oid, example: 0, doc: "The table that it comes from, or 0." }
      columnNumber: { type: u16, example: 0, doc: "Its number in that table, or 0." }
      typeOid: { type: Oid, doc: "The type of its values." }
      typeSize: { type: i16, example: 4, doc: "The bytes of a value, or less than 0 if they vary." }
      typeModifier: { type: i32, example: -1, doc: "What the type is qualified by, such as a length. -1 is nothing." }
      format: { type: Format, doc: "How its values are written. It is not known yet when a statement is described." }

  CopyFormat:
    doc: The format of the data of COPY.
    enum: u8
    values:
      Text: { tag: 0, doc: "Rows of text, with separators between columns." }
      Binary: { tag: 1, doc: "The binary format." }

  CopyFormats: { type: "list<u16, Format>", doc: "One for each column. All are texts if the whole is text." }

  Report: { type: "list<zero, ReportField>", doc: "What the server says about an error or notice." }

  ReportField:
    doc: One thing that the server says about an error or notice.
    struct:
      field: ReportFieldKind
      value: { type: string<zero>, encoding: utf-8-escaped, example: ERROR, doc: "What it says." }

  ReportFieldKind:
    doc: What a field of an error or notice is about.
    enum: u8
    unknown: keep
    values:
      LocalizedSeverity: { tag: 0x53, doc: "ERROR, FATAL, NOTICE and so on, in the language of the server." }
      Severity: { tag: 0x56, doc: "The same in English." }
      Code: { tag: 0x43, doc: "The SQLSTATE, which programs compare: 42P01 if a table does not exist." }
      Message: { tag: 0x4d, doc: "One line for people." }
      Detail: { tag: 0x44, doc: "More about the problem." }
      Hint: { tag: 0x48, doc: "What could help." }
      Position: { tag: 0x50, doc: "Where in the query, in characters from 1." }
      InternalPosition: { tag: 0x70, doc: "Where in the internal query." }
      InternalQuery: { tag: 0x71, doc: "The query that the server made itself, such as that of a function." }
      Where: { tag: 0x57, doc: "What the server was doing, such as the functions that it was in." }
      SchemaName: { tag: 0x73, doc: "The schema that it is about." }
      TableName: { tag: 0x74, doc: "The table that it is about." }
      ColumnName: { tag: 0x63, doc: "The column that it is about." }
      DataTypeName: { tag: 0x64, doc: "The data type that it is about." }
      ConstraintName: { tag: 0x6e, doc: "The constraint that it is about." }
      File: { tag: 0x46, doc: "The file of PostgreSQL's source that reports it." }
      Line: { tag: 0x4c, doc: "The line there." }
      Routine: { tag: 0x52, doc: "The routine there." }

messages:
  opening:
    StartupMessage:
      doc: Starts a connection.
      fields: { parameters: { type: "list<zero, StartupParameter>", doc: "The settings, with the user among them." } }

  request:
    CancelRequest:
      tag: 80877102
      doc: Asks the server to stop the query of another connection.
      fields:
        processId: { type: u32, example: 8647, doc: "As in the BackendKeyData of that connection." }
        secretKey: { type: u32, example: 108145470, doc: "As in the BackendKeyData of that connection." }

    SslRequest: { tag: 80877103, doc: "Asks for TLS. The server answers with the byte S or N." }
    GssEncRequest: { tag: 80877104, doc: "Asks for encryption by GSSAPI. The server answers with the byte G or N." }

  frontend:
    Bind:
      tag: B
      doc: Makes a portal from a statement and its parameters.
      fields:
        portal: { type: Name, example: "", doc: "The new portal. It can be empty." }
        statement: { type: Name, example: "", doc: "The prepared statement." }
        parameterFormats: { type: "list<u16, Format>", doc: "None if all are texts, one for all, or one for each." }
        parameters: { type: "list<u16, Value>", doc: "Values for $1, $2 and so on." }
        resultFormats: { type: "list<u16, Format>", doc: "The formats of the result's columns, in the same way." }

    Close:
      tag: C
      doc: Closes a statement or portal.
      fields: { target: TargetKind, name: { type: Name, example: "", doc: "The name that Parse or Bind has given." } }

    CopyData:
      tag: d
      doc: A piece of the data of COPY.
      fields: { data: { type: bytes<rest>, example: "1\tone\n", doc: "It can end anywhere in a row." } }

    CopyDone: { tag: c, doc: "The data of COPY is complete." }

    CopyFail:
      tag: f
      doc: Ends COPY without success.
      fields:
        reason:
          type: string<zero>
          encoding: utf-8-escaped
          example: no more data
          doc: The server reports it in its error.

    Describe:
      tag: D
      doc: Asks for the columns of a statement or portal, and for the parameters of a statement.
      fields: { target: TargetKind, name: { type: Name, example: "", doc: "The name that Parse or Bind has given." } }

    Execute:
      tag: E
      doc: Runs a portal.
      fields:
        portal: { type: Name, example: "", doc: "The name that Bind has given." }
        rowsMax: { type: u32, example: 0, doc: "How many rows to send before the portal is suspended. 0 is no limit." }

    Flush: { tag: H, doc: "Asks for the answers that the server has ready." }

    FunctionCall:
      tag: F
      doc: Calls a function. New programs use Bind and Execute.
      fields:
        functionOid: { type: Oid, doc: "As in the catalogue pg_proc." }
        argumentFormats: { type: "list<u16, Format>", doc: "None if all are texts, one for all, or one for each." }
        values: { type: "list<u16, Value>", doc: "The arguments." }
        resultFormat: Format

    Parse:
      tag: P
      doc: Prepares a statement.
      fields:
        statement: { type: Name, example: "", doc: "The new statement. The one without a name lasts until the next." }
        query:
          type: string<zero>
          encoding: utf-8-escaped
          example: "SELECT $1 + 1"
          doc: One statement of SQL, with $1 for a parameter.
        parameterTypes: { type: "list<u16, Oid>", doc: "Types of the first parameters. 0 lets the server find it out." }

    PasswordMessage:
      tag: p
      doc: A password, as the server wants it.
      fields:
        password:
          type: string<zero>
          encoding: utf-8-escaped
          example: secret
          doc: The password, or md5 and the digest.

    Query:
      tag: Q
      doc: Runs statements.
      fields:
        query:
          type: string<zero>
          encoding: utf-8-escaped
          example: SELECT 42
          doc: Statements of SQL, with semicolons between.

    Sync: { tag: S, doc: "Ends the transaction of an extended query. The server answers with ReadyForQuery." }
    Terminate: { tag: X, doc: "Ends the connection." }

  # The client answers each request for authentication with a message of the same letter. The request says which one.
  saslStart:
    SaslInitialResponse:
      tag: p
      doc: Answers AuthenticationRequest.Sasl.
      fields:
        mechanism: { type: SaslMechanism, doc: "The chosen mechanism." }
        data: { type: Value, example: "n,,n=,r=abc", doc: "The first word of the mechanism." }

  saslNext:
    SaslResponse:
      tag: p
      doc: Answers AuthenticationRequest.SaslContinue, and the requests of GSSAPI and SSPI.
      fields: { data: { type: bytes<rest>, example: "c=biws,r=abcdef,p=cHJvb2Y=", doc: "What the mechanism says." } }

  backend:
    Authentication: { tag: R, doc: "Asks the client to prove who it is.", fields: { request: AuthenticationRequest } }

    BackendKeyData:
      tag: K
      doc: What a CancelRequest needs.
      fields:
        processId: { type: u32, example: 8647, doc: "The process of the server for this connection." }
        secretKey: { type: u32, example: 108145470, doc: "Proves that the request comes from this client." }

    BindComplete: { tag: "2", doc: "Answers Bind." }
    CloseComplete: { tag: "3", doc: "Answers Close." }

    CommandComplete:
      tag: C
      doc: A statement has run.
      fields:
        commandTag:
          type: string<zero>
          encoding: utf-8-escaped
          example: SELECT 1
          doc: Which, and how many rows it was about.

    CopyInResponse:
      tag: G
      doc: The server waits for the data of COPY.
      fields: { format: CopyFormat, columnFormats: CopyFormats }

    CopyOutResponse:
      tag: H
      doc: The data of COPY follows.
      fields: { format: CopyFormat, columnFormats: CopyFormats }

    CopyBothResponse:
      tag: W
      doc: Data follows both ways, for replication.
      fields: { format: CopyFormat, columnFormats: CopyFormats }

    CopyData:
      tag: d
      doc: A piece of the data of COPY.
      fields: { data: { type: bytes<rest>, example: "1\tone\n", doc: "One row." } }

    CopyDone: { tag: c, doc: "The data of COPY is complete." }

    DataRow:
      tag: D
      doc: A row of a result.
      fields: { columns: { type: "list<u16, Value>", doc: "Its values, in the order of RowDescription." } }

    EmptyQueryResponse: { tag: I, doc: "The query has no statement." }
    ErrorResponse: { tag: E, doc: "Something has failed.", fields: { fields: Report } }
    FunctionCallResponse: { tag: V, doc: "The result of a function.", fields: { result: Value } }

    NegotiateProtocolVersion:
      tag: v
      doc: The server does not support the client's minor version or some of its options.
      fields:
        newestMinor: { type: u32, example: 0, doc: "The newest minor version that the server supports." }
        unknownOptions: { type: "list<u32, Name>", doc: "Options that the server does not know." }

    NoData: { tag: n, doc: "The statement or portal gives no rows." }
    NoticeResponse: { tag: N, doc: "A warning, or something to know.", fields: { fields: Report } }

    NotificationResponse:
      tag: A
      doc: Another client has used NOTIFY.
      fields:
        processId: { type: u32, example: 8650, doc: "The process of the server for that client." }
        channel: { type: Name, example: orders, doc: "What the client listens to, by LISTEN." }
        payload: { type: string<zero>, encoding: utf-8-escaped, example: "17", doc: "What the other client says." }

    ParameterDescription:
      tag: t
      doc: The parameters of a statement.
      fields: { types: { type: "list<u16, Oid>", doc: "Their types." } }

    ParameterStatus:
      tag: S
      doc: A setting that clients may need to know, at the start and after each change.
      fields:
        name: { type: Name, example: server_version, doc: "The setting." }
        value: { type: string<zero>, encoding: utf-8-escaped, example: "17.2", doc: "What it is now." }

    ParseComplete: { tag: "1", doc: "Answers Parse." }
    PortalSuspended: { tag: s, doc: "Execute has reached its limit of rows. Another Execute continues." }
    ReadyForQuery: { tag: Z, doc: "The server waits for the next query.", fields: { status: TransactionStatus } }

    RowDescription:
      tag: T
      doc: The columns of the rows that follow.
      fields: { fields: { type: "list<u16, Column>", doc: "The columns, which PostgreSQL calls fields here." } }

  encryption:
    SslAccepted: { tag: S, doc: "Answers SslRequest. TLS follows." }
    GssEncAccepted: { tag: G, doc: "Answers GssEncRequest. GSSAPI follows." }
    Unwilling: { tag: N, doc: "The connection goes on without this encryption." }
