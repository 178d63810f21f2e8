# yaml-language-server: $schema=./meta-schema.json
#
# The definition of the wire protocol. Types, codecs and every other generated file come from it. Fields travel in the
# order in which they stand here.
#
# A connection, as a grammar ("->" client to server, "<-" server to client, "*" any number):
#
#   -> (CreateSession | ContinueSession), *(request | Batch), CloseSession?
#   <- (SessionCreated | SessionContinued | SessionRejected), *(answer | Batch | news), SessionClosed?
#
#   request = KeepAlive | command | Query | ServerRequestAck | RequestTrace | Watch | WatchCredit | Unwatch
#           | GroupWatches
#   command = ClientRequest | FinishWork | TakeWork
#   answer = KeepAliveResponse | ClientResponse | RequestError | QueryResponse | QueryError | ServerRequest
#          | WatchAnswer | WatchError | WatchRefused | WatchesCurrent | WorkRequest
#   news = ClusterChanged | EpochBegan
#
# Versions. A client opens in version 1, because an older server may have taken over the address. The capability
# `zraft-versions` of its session says which versions it speaks, such as `1..2`. The server answers the handshake in the
# highest version that both speak, and every later frame of the connection, both ways, is in that version. Parts marked
# `since: 2` exist from version 2 on. Capabilities whose names begin with `zraft-` belong to the protocol:
#
#   zraft-versions             first and last version that the client speaks, as `1..2`
#   zraft-session-timeout-ms   the session timeout that it asks for: version 1 has no CreateSession.sessionTimeout
#   zraft-work-max             how many jobs it takes at once; with it, counted attempts come as WorkRequest
#
# A server cannot look up the versions of a session that it does not have. So a ContinueSession whose nonce begins with the
# bytes 7a 72 00 03 says that its client speaks version 3, and such a session is refused in that version.

protocol: zraft
doc: >
  Client-server protocol of a Raft-replicated service. A client opens a durable session with the leader, submits
  commands and queries over it, and continues it on another connection, or with another leader, without losing or
  repeating a command. Every message travels in one transport frame.

versions:
  1: { status: frozen, packing: bit, doc: "As spoken by zio-raft 0.x." }
  2: { status: frozen, packing: byte, doc: "Adds reasons, session timeouts, members of the cluster and batches." }
  3:
    status: frozen
    packing: byte
    doc: Adds watches, idempotency keys, attempts at work, gateways, and the history that reveals a restored store.
  4:
    status: frozen
    packing: byte
    doc: Adds the identity of a session, the own keys and the parts of jobs, and watches that change together.
  5: { status: frozen, packing: byte, doc: "A refusal is a value with named fields." }
  6: { status: frozen, packing: byte, doc: "A worker says if a job has run, but its result is invalid." }
  7:
    status: frozen
    packing: byte
    doc: A server says that a request id belongs to another command, and whether the end of a session releases anything.

frame:
  magic: zraft # 7a 72 61 66 74
  version: u8 # set by the answer to the handshake, see above
  tag: u8 # numbered separately in each direction
  byteOrder: big
  maxSize: 64MiB # the default of a limit that each peer can lower
  trailing: ignore # bytes after the last field are skipped

# ------------------------------------------------------------------ vocabulary
# type<prefix>: string and bytes carry their length in bytes, list and map their count. T? is optional: one presence
# bit (packing: bit) or byte (packing: byte).

types:
  SessionId:
    type: string<u8>
    length: 1..
    check: encode
    example: 0b9e2c64-5d0f-4c1a-9a37-6a5f1f0d7e21
    doc: Names a durable session. The server chooses it, a UUID in text form.

  MemberId: { type: string<u16>, example: node-1, doc: "Names a member of the cluster." }

  RequestId:
    type: i53
    range: 0..
    check: encode
    example: 12
    doc: Numbers the requests of one session and direction, each one more than the last.

  CorrelationId:
    type: string<u16>
    length: 1..
    example: read-7
    doc: Opaque to the server, which sends it back with the answer.

  Nonce:
    type: i64
    not: [0]
    example: 81985529216486895
    doc: A random number that ties the answer of a handshake to its request.

  Timestamp:
    type: i53
    as: instant
    unit: ms
    example: 1767225600000
    doc: Milliseconds since the Unix epoch, UTC.

  Payload: { type: bytes<i32>, example: hello, doc: "Belongs to the application; the protocol does not look inside." }

  Capabilities:
    type: "map<u16, string<u16>, string<u16>>"
    count: 1..
    example: { resize: "2", region: eu }
    doc: "What a client can do: name to version or setting."

  Millis:
    type: u32
    since: 2
    as: duration
    unit: ms
    example: 90000
    doc: How long something lasts, in milliseconds.

  LogIndex:
    type: u53
    since: 2
    example: 7
    doc: A position in the replicated log, from 1. 0 means unknown.

  Epoch:
    type: u53
    since: 3
    example: 81985529216486
    doc: The random number that one leadership gives to its entries. 0 in a log of format 1, which has none.

  Position:
    since: 3
    doc: One entry of the log. Stores with the same epoch at an index have the same entries up to there.
    struct: { epoch: Epoch, index: LogIndex }

  History:
    since: 3
    doc: What a store contains, so that a client can tell whether it has everything that the client has seen.
    struct:
      index: { type: LogIndex, doc: "The last entry that the server has applied." }
      epochs:
        type: "list<u16, Position>"
        count: ..64
        doc: The first entry of each epoch, oldest first. A list of 64 may lack older ones.
      restoreIndex: { type: LogIndex, doc: "The last entry that ended all sessions after a restore, or 0." }

  Detail:
    type: string<u16>
    since: 2
    length: ..1024
    example: "there is no key of that name"
    doc: Explains to people what is wrong with a request, or why it is refused.

  Address:
    type: string<u16>
    since: 2
    length: 1..1024
    example: "tcp://10.0.0.1:7000"
    doc: "Where clients reach a member: a URL of the transport."

  Member:
    since: 2
    doc: One member of the cluster, and where it listens for clients.
    struct: { memberId: MemberId, address: Address }

  Members:
    type: "list<u16, Member>"
    since: 2
    doc: The members of the cluster and their addresses for clients. Empty means unknown.

  IdempotencyKey:
    type: string<u8>
    since: 3
    length: 1..
    example: order-4711
    doc: Names one command of one owner, in all of that owner's sessions.

  Caller:
    type: string<u8>
    since: 3
    example: user alice
    doc: >-
      The client that a gateway acts for, in the place of the session's owner: "user NAME", a public key in Z85, or
      empty for a client that has proven nothing. A server accepts it only from its gateways.

  SchemaVersion: { type: u32, since: 4, example: 2, doc: "A version of the service's schema." }

  ServiceSchema:
    since: 4
    doc: The versions of the schema that a service has. A client that is ahead writes its calls in the newest of them.
    struct:
      oldest: { type: SchemaVersion, doc: "Older ones are retired." }
      active: { type: SchemaVersion, doc: "Rows are stored in it, and no command may be newer." }
      newest: { type: SchemaVersion, doc: "The newest one that the leader's code reads." }
      layouts:
        type: list<u16, u32>?
        example: [2166136261]
        doc: >-
          In development, and from a strict service: a digest of each call's layout in each version. A client sends no
          call whose digest is missing here.

  Identity:
    since: 4
    doc: Who a server takes a client for.
    struct:
      owner:
        type: string<u8>
        example: user alice
        doc: '"user NAME", a public key in Z85, or empty for a client that has proven nothing.'
      tenant:
        type: string<u8>?
        example: acme
        doc: Absent if the service has no tenants. Empty for a client that belongs to none of them.

  WatchId: { type: u32, since: 3, example: 3, doc: "Names a watch within its connection. The client chooses it." }
  Credit: { type: u16, since: 3, range: 1.., example: 8, doc: "A number of answers that the server may send." }
  Capability: { type: string<u16>, since: 3, example: resize, doc: "The name of something that a client can do." }
  WorkId: { type: u53, since: 3, example: 12, doc: "Numbers the jobs of a cluster." }
  Attempt: { type: u32, since: 3, range: 1.., example: 2, doc: "Numbers the attempts at one job, from 1." }

  WorkOutcome:
    since: 3
    doc: How an attempt at a job has ended.
    union: u8
    cases:
      Done: { tag: 1, doc: "The work is done.", fields: { result: Payload } }
      Failed:
        tag: 2
        doc: The attempt has failed.
        fields:
          problem: Detail
          cause:
            type: FailureCause?
            since: 4
            ignorable: true
            doc: A gateway leaves it out if it cannot tell. The leader then judges by the text.
          isResultInvalid:
            type: bool?
            since: 6
            ignorable: true
            doc: True if the job has run, but its result does not fit the service's schema or a limit.
      Returned: { tag: 3, doc: "The worker has not begun the job, so the attempt does not count." }

  FailureCause:
    since: 4
    doc: Why a worker has failed an attempt.
    enum: u8
    unknown: reject
    values:
      Handler: { tag: 1, doc: "It has read the job, or no other version of the schema would help." }
      Version: { tag: 2, doc: "It cannot read the version of the schema in which it got the job." }

  RefusalCause:
    since: 4
    doc: Why a call was refused, if a client can do something about it.
    enum: u8
    unknown: reject
    values:
      AnswerTooNew: { tag: 1, doc: "The call's version of the service's schema has no place for the answer." }

  RefusalKind:
    since: 5
    doc: Why a call was refused. A reader treats a kind that it does not know like Declined.
    enum: u8
    unknown: keep
    values:
      Declined: { tag: 1, doc: "The handler has thrown an error of its own, or the call is not valid." }
      Forbidden: { tag: 2, doc: "An access rule denies the call." }
      Overloaded: { tag: 3, doc: "A rate or a quota is used up; see limit and retryAfter." }
      Full: { tag: 4, doc: "The service has reached a limit of its tables, timers or jobs; see limit." }
      Migrating: { tag: 5, doc: "A migration has locked a table that the call uses." }
      Bug: { tag: 6, doc: "The handler has a bug. The detail may contain data, and is empty if the service hides it." }
      HandlerFault: { tag: 7, doc: "The handler has broken a rule of the server. Every caller may see the detail." }
      AnswerTooNew: { tag: 8, doc: "The call's version of the schema cannot hold the answer, or the call is removed." }
      NotInActiveVersion: { tag: 9, doc: "No version of the schema up to activeVersion can read the call." }

  Refusal:
    since: 5
    doc: Why a call has changed nothing. Programs decide by the fields, and never by the words of the detail.
    struct:
      kind: RefusalKind
      detail: Detail
      limit: { type: string<u8>?, example: tablesBytesMax, doc: "The name of the limit that was reached." }
      retryAfter: { type: u53?, example: 500, doc: "How many milliseconds to wait before another attempt." }
      activeVersion: { type: u32?, example: 2, doc: "The active version of the service's schema." }

  JobKey:
    type: string<u8>
    since: 4
    length: 1..
    example: bill-17-2026-01
    doc: The idempotency key of a job, in place of the one made from the store and the job's id.

  JobPart:
    since: 4
    doc: One of the jobs that a combined job stands for.
    struct: { workId: WorkId, key: JobKey? }

  RejectionReason:
    doc: Why a session was not created or continued.
    enum: u8
    values:
      NotLeader: { tag: 1, doc: "This member does not lead the cluster." }
      SessionExpired: { tag: 2, doc: "The session is unknown or has expired." }
      InvalidCapabilities: { tag: 3, doc: "The capabilities are malformed or not supported." }
      Other: { tag: 4, doc: "Another reason." }
      UnsupportedVersion: { tag: 5, since: 2, doc: "The server does not speak the version of the handshake." }
      Overloaded:
        tag: 6
        since: 2
        doc: There are too many sessions, or clients request them too fast; see retryAfter.
      ClusterUnavailable:
        tag: 7
        since: 2
        doc: The cluster can commit or decide nothing at present; see retryAfter.
      Unauthorized: { tag: 8, since: 2, doc: "This client may not have the session; see detail." }

  SessionCloseReason:
    doc: Why the server ended a session or its connection.
    enum: u8
    values:
      Shutdown: { tag: 1, doc: "The server shuts down and ends the connection." }
      NotLeaderAnymore: { tag: 2, doc: "The server does not lead the cluster, or no longer leads it." }
      SessionError: { tag: 3, doc: "The client sent a message that the state of the session does not allow." }
      ConnectionClosed:
        tag: 4
        doc: The connection is lost. The client's own socket delivers this value; it is never sent.
      SessionExpired: { tag: 5, doc: "No keep-alive came in time." }

  CloseReason:
    doc: Why the client ends its session.
    enum: u8
    values:
      ClientShutdown: { tag: 1, doc: "The client shuts down." }

  RequestFailure:
    doc: Why a command has no result. In version 1 an enumeration of one value.
    union: u8
    cases:
      ResponseEvicted: { tag: 1, doc: "The answer is no longer kept (see lowestPendingRequestId)." }
      NotLeader:
        tag: 2
        since: 2
        doc: This member does not lead the cluster, and did not put the command into the log.
        fields:
          leaderId: { type: MemberId?, doc: "The leader, if known." }
      InvalidRequest:
        tag: 3
        since: 2
        doc: The command was refused because of its content. It changed nothing, and would be refused again.
        fields:
          detail: Detail
          cause: { type: RefusalCause?, since: 4, ignorable: true }
          refusal: { type: Refusal?, since: 5, ignorable: true, doc: "If present, it replaces the other fields." }
      Overloaded:
        tag: 4
        since: 2
        doc: >
          Too many requests wait already, the client exceeds its rate, or the cluster can commit nothing. The command
          was not accepted and may be sent again.
        fields:
          retryAfter: { type: Millis, example: 1000, doc: "How long to wait before sending it again." }
      SessionExpired: { tag: 5, since: 2, doc: "The session has ended." }
      KeyReused: { tag: 6, since: 3, doc: "The idempotency key belongs to a command with other bytes." }
      KeysFull:
        tag: 7
        since: 3
        doc: The cluster has no capacity for another idempotency key. The command was not applied.
      Unsupported:
        tag: 8
        since: 3
        doc: The store cannot record this request until it is upgraded. The request changed nothing.
        fields:
          detail: Detail
          refusal: { type: Refusal?, since: 5, ignorable: true, doc: "If present, it replaces the other fields." }
      AttemptOver:
        tag: 9
        since: 3
        doc: The attempt that FinishWork names has already ended, or is not this worker's. The report changed nothing.
      RequestIdUsed:
        tag: 10
        since: 7
        doc: >-
          Another command has this id, or the session is past it (see lowestPendingRequestId). So another process has
          used the session. This copy of the command changed nothing, but an earlier copy may have been applied.

  QueryFailure:
    since: 2
    doc: Why a query has no result. The tags are those of RequestFailure.
    union: u8
    cases:
      NotLeader:
        tag: 2
        doc: This member does not lead the cluster.
        fields:
          leaderId: { type: MemberId?, doc: "The leader, if known." }
      InvalidRequest:
        tag: 3
        doc: The query was refused because of its content.
        fields:
          detail: Detail
          cause: { type: RefusalCause?, since: 4, ignorable: true }
          refusal: { type: Refusal?, since: 5, ignorable: true, doc: "If present, it replaces the other fields." }
      Overloaded:
        tag: 4
        doc: >
          Too many requests wait already, the client exceeds its rate, or the cluster can read nothing at present. The
          query may be sent again.
        fields:
          retryAfter: { type: Millis, example: 1000, doc: "How long to wait before sending it again." }
      SessionExpired: { tag: 5, doc: "The session has ended." }

# -------------------------------------------------------------------- messages

messages:
  client:
    CreateSession:
      tag: 1
      doc: Open a new session.
      fields:
        capabilities: Capabilities
        nonce: Nonce
        sessionTimeout:
          type: Millis?
          since: 2
          ignorable: true
          doc: How long the session should outlive the client's last sign of life. If absent, the server decides.

    ContinueSession:
      tag: 2
      doc: Resume a session on this connection.
      fields:
        sessionId: SessionId
        nonce: Nonce
        seen:
          type: Position?
          since: 3
          doc: >-
            The newest entry that the client has seen, if the history in SessionContinued lacks it. The client then
            repeats its handshake over the same connection. The server makes sure that it still leads, and ends the
            session if the entry is still missing.

    KeepAlive:
      tag: 3
      doc: Keep the session alive and measure the round trip.
      fields:
        timestamp: Timestamp

    ClientRequest:
      tag: 4
      doc: Submit a command. Repeating it with the same id does not apply it twice.
      fields:
        requestId: RequestId
        lowestPendingRequestId:
          type: RequestId
          doc: The client no longer waits for answers below this id, so the server may forget them.
        payload: Payload
        createdAt: Timestamp
        idempotencyKey:
          type: IdempotencyKey?
          since: 3
          doc: While the cluster keeps the key, a command of the same owner with this key gets the first one's result.
        caller: { type: Caller?, since: 3 }

    ServerRequestAck:
      tag: 5
      doc: Confirm that every server request up to this one has arrived.
      fields:
        requestId: RequestId

    CloseSession:
      tag: 6
      doc: End the session for good.
      fields:
        reason: CloseReason

    ConnectionClosed:
      tag: 7
      doc: >-
        The connection is lost and the session goes on. The server's own socket delivers this message; it is never sent.

    Query:
      tag: 8
      doc: Read the state without changing it. Queries are not replicated.
      fields:
        correlationId: CorrelationId
        payload: Payload
        createdAt: Timestamp
        caller: { type: Caller?, since: 3 }

    Batch:
      tag: 9
      since: 2
      doc: Several requests in one frame, as if they had arrived one after the other. A batch contains no handshake.
      fields:
        items: { type: "list<u16, message<u32>>", count: 1.., doc: "The messages, in this order." }

    RequestTrace:
      tag: 10
      since: 2
      doc: >
        The trace that a command belongs to, as defined by W3C Trace Context. It comes before the ClientRequest, and
        only if the trace is sampled. A server without tracing ignores it.
      fields:
        requestId: { type: RequestId, doc: "The id of the ClientRequest." }
        traceId: { type: "bytes[16]", example: { hex: 4bf92f3577b34da6a3ce929d0e0e4736 }, doc: "Names the trace." }
        spanId:
          type: bytes[8]
          example: { hex: 00f067aa0ba902b7 }
          doc: The span of the client that waits for the answer.
        flags: { type: u8, example: 1, doc: "The flags of the traceparent. Bit 0 means sampled." }

    Watch:
      tag: 11
      since: 3
      doc: >-
        Ask for the result of a query now, and again whenever it has changed. A watch is not replicated, and ends with
        its connection or the next handshake. It replaces a watch with the same id.
      fields:
        watchId: WatchId
        credit: { type: Credit, doc: "Each WatchAnswer uses up one. Without credit, the server skips results." }
        payload: Payload
        caller: Caller?

    WatchCredit:
      tag: 12
      since: 3
      doc: Add to the credit of a watch. The server ignores an id that it does not know.
      fields:
        watchId: WatchId
        credit: Credit

    Unwatch:
      tag: 13
      since: 3
      doc: End a watch. Answers that are already on their way still arrive.
      fields:
        watchId: WatchId

    FinishWork:
      tag: 14
      since: 3
      doc: >-
        End an attempt at a job. It is numbered, ordered and repeated like a ClientRequest. If it counts, the answer is
        a ClientResponse with an empty result.
      fields:
        requestId: RequestId
        lowestPendingRequestId: RequestId
        workId: WorkId
        attempt: Attempt
        outcome: WorkOutcome
        caller: Caller?

    TakeWork:
      tag: 15
      since: 3
      doc: >-
        Ask for work on demand; only a gateway may. It is numbered, ordered and repeated like a ClientRequest, and the
        answer is a ClientResponse with an empty result. Each job comes as a WorkRequest. It outlives the session until
        its time limit, and any gateway may finish it.
      fields:
        requestId: RequestId
        lowestPendingRequestId: RequestId
        capability: Capability
        count: { type: u16, example: 2, doc: "How many more jobs the session wants. It replaces the last count." }

    GroupWatches:
      tag: 16
      since: 4
      doc: >-
        Ask for WatchesCurrent: once now, and then after the answers to watches and commands. A watch whose query is
        refused then goes on. This ends with the connection or the next handshake.

  server:
    SessionCreated:
      tag: 1
      doc: The session is open.
      fields:
        sessionId: SessionId
        nonce: Nonce
        sessionTimeout:
          type: Millis
          since: 2
          default: 0
          ignorable: true
          doc: How long the session outlives the client's last sign of life. 0 means unknown.
        members: { type: Members, since: 2, default: [], ignorable: true }
        leaderId: { type: MemberId?, since: 2, ignorable: true, doc: "The leader of the cluster, if known." }
        serverTime: { type: Timestamp?, since: 2, ignorable: true, doc: "The server's clock when it answered." }
        history: { type: History?, since: 3, ignorable: true, doc: "What the store contains." }
        identity:
          type: Identity?
          since: 4
          ignorable: true
          doc: A client that had another identity before must not send the calls that wait, even in a new session.
        schema: { type: ServiceSchema?, since: 4, ignorable: true, doc: "Absent if the state machine has no schema." }
        hasEndHandler:
          type: bool?
          since: 7
          ignorable: true
          doc: True if the state machine acts on the end of a session, for example by releasing its locks.

    SessionContinued:
      tag: 2
      doc: The session is resumed.
      fields:
        nonce: Nonce
        sessionTimeout:
          type: Millis
          since: 2
          default: 0
          ignorable: true
          doc: How long the session outlives the client's last sign of life. 0 means unknown.
        members: { type: Members, since: 2, default: [], ignorable: true }
        leaderId: { type: MemberId?, since: 2, ignorable: true, doc: "The leader of the cluster, if known." }
        serverTime: { type: Timestamp?, since: 2, ignorable: true, doc: "The server's clock when it answered." }
        history: { type: History?, since: 3, ignorable: true, doc: "What the store contains." }
        identity:
          type: Identity?
          since: 4
          ignorable: true
          doc: A client that had another identity before must not send the calls that wait, even in a new session.
        schema: { type: ServiceSchema?, since: 4, ignorable: true, doc: "Absent if the state machine has no schema." }
        hasEndHandler:
          type: bool?
          since: 7
          ignorable: true
          doc: True if the state machine acts on the end of a session, for example by releasing its locks.

    SessionRejected:
      tag: 3
      doc: The session was not created or continued.
      fields:
        reason: RejectionReason
        nonce: Nonce
        leaderId: { type: MemberId?, doc: "The leader of the cluster, if known." }
        retryAfter:
          type: Millis?
          since: 2
          ignorable: true
          example: 1000
          doc: How long to wait before the next attempt.
        members: { type: Members, since: 2, default: [], ignorable: true }
        detail:
          type: Detail?
          since: 2
          ignorable: true
          example: "this key may only read"
          doc: Explains the reason to people. If the application decided, it is the application's text.
        history:
          type: History?
          since: 3
          ignorable: true
          doc: With SessionExpired, what the store contains. It tells the client whether the store was restored.
      examples:
        SessionRejectedNoLeader: { reason: InvalidCapabilities, leaderId: null }

    SessionClosed:
      tag: 4
      doc: The server has ended the session or its connection.
      fields:
        reason: SessionCloseReason
        leaderId: { type: MemberId?, doc: "The leader of the cluster, if known." }

    KeepAliveResponse:
      tag: 5
      doc: Answer to KeepAlive.
      fields:
        timestamp: { type: Timestamp, doc: "The timestamp of the KeepAlive." }

    ClientResponse:
      tag: 6
      doc: The result of a command.
      fields:
        requestId: RequestId
        result: Payload
        commitIndex:
          type: LogIndex
          since: 2
          default: 0
          ignorable: true
          doc: The entry of the log that applied the command.
        firstIndex:
          type: LogIndex?
          since: 3
          ignorable: true
          doc: Present if the result was kept under the idempotency key. This entry applied the key's first command.

    ServerRequest:
      tag: 7
      doc: >-
        Work for the client. The server repeats it until the client acknowledges it. Ids run 1, 2, 3, … within a
        session.
      fields:
        requestId: RequestId
        payload: Payload
        createdAt: Timestamp
        logIndex: { type: LogIndex?, since: 3, ignorable: true, doc: "The last entry that the server had applied." }

    RequestError:
      tag: 8
      doc: A command has no result.
      fields:
        requestId: RequestId
        reason: RequestFailure

    QueryResponse:
      tag: 9
      doc: The result of a query.
      fields:
        correlationId: CorrelationId
        result: Payload
        logIndex: { type: LogIndex?, since: 3, ignorable: true, doc: "The last entry that the server had applied." }

    QueryError:
      tag: 10
      since: 2
      doc: A query has no result.
      fields:
        correlationId: CorrelationId
        reason: QueryFailure

    ClusterChanged:
      tag: 11
      since: 2
      doc: The members of the cluster or its leader have changed. The connection stays open.
      fields:
        members: Members
        leaderId: { type: MemberId?, doc: "The leader of the cluster, if known." }
        schema: { type: ServiceSchema?, since: 4, ignorable: true, doc: "Is there if another version is active." }

    Batch:
      tag: 12
      since: 2
      doc: >-
        Several answers in one frame, as if they had arrived one after the other. A batch contains no answer to a
        handshake.
      fields:
        items: { type: "list<u16, message<u32>>", count: 1.., doc: "The messages, in this order." }

    EpochBegan:
      tag: 13
      since: 3
      doc: A new epoch has begun. Higher indexes in later messages belong to it.
      fields:
        first: { type: Position, doc: "The first entry of the epoch." }

    WatchAnswer:
      tag: 14
      since: 3
      doc: >-
        The newest result of a watched query. The first answer is linearizable. Later ones never go back. The server
        avoids sending the same result twice, but may do so after a watch has had to wait.
      fields:
        watchId: WatchId
        result: Payload
        logIndex: { type: LogIndex, doc: "The last entry that the server had applied." }

    WatchError:
      tag: 15
      since: 3
      doc: A watch has ended, or has not begun.
      fields:
        watchId: WatchId
        reason: QueryFailure

    WorkRequest:
      tag: 16
      since: 3
      doc: >-
        An attempt at a job, which the worker ends by FinishWork. It needs no acknowledgement: the server sends it again
        after each handshake for as long as the attempt runs, and the client drops repetitions.
      fields:
        workId: WorkId
        attempt: Attempt
        capability: Capability
        payload: Payload
        timeout:
          type: Millis?
          doc: >-
            The time that is left, if the attempt has a time limit. A gateway gets 0 and no payload for an attempt that
            was over before it was sent, so that it can count the jobs that it has asked for.
        logIndex: { type: LogIndex, doc: "The last entry that the server had applied." }
        key: { type: JobKey?, since: 4 }
        parts: { type: "list<u16, JobPart>?", since: 4, ignorable: true, doc: "The parts of a combined job, in order." }

    WatchesCurrent:
      tag: 17
      since: 4
      doc: >-
        Every watch that has been answered now has its result as of one entry, which includes every command that was
        answered before. A client shows the answers that it has held back. It waits while a changed watch has no credit.
      fields:
        logIndex: { type: LogIndex, doc: "That entry." }

    WatchRefused:
      tag: 18
      since: 4
      doc: >-
        After GroupWatches: the query or its rule has refused a watch. This uses up one credit. The watch goes on, and
        is answered again when something changes that they have read.
      fields:
        watchId: WatchId
        reason: QueryFailure

# ----------------------------------------------------------------- conversation

flows:
  create: { ask: CreateSession, answer: [SessionCreated, SessionRejected], match: nonce }
  continue: { ask: ContinueSession, answer: [SessionContinued, SessionRejected], match: nonce }
  command: { ask: ClientRequest, answer: [ClientResponse, RequestError], match: requestId }
  query: { ask: Query, answer: [QueryResponse, QueryError], match: correlationId }
  keepAlive: { ask: KeepAlive, answer: [KeepAliveResponse], match: timestamp }
  work: { ask: ServerRequest, answer: [ServerRequestAck], match: requestId }
  watch: { ask: Watch, answer: [WatchAnswer, WatchError, WatchRefused], match: watchId }
  finishWork: { ask: FinishWork, answer: [ClientResponse, RequestError], match: requestId }
  takeWork: { ask: TakeWork, answer: [ClientResponse, RequestError], match: requestId }
