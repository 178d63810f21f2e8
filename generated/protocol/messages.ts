// Generated from messages.yaml by "hawser generate". Do not edit: change the schema and generate again.

/**
 * Names a durable session. The server chooses it, a UUID in text form.
 * Wire: string<u8>, length at least 1, checked when encoding only.
 */
export type SessionId = string;

/**
 * Names a member of the cluster.
 * Wire: string<u16>.
 */
export type MemberId = string;

/**
 * Numbers the requests of one session and direction, each one more than the last.
 * Wire: i53, range at least 0, checked when encoding only.
 */
export type RequestId = number;

/**
 * Opaque to the server, which sends it back with the answer.
 * Wire: string<u16>, length at least 1.
 */
export type CorrelationId = string;

/**
 * A random number that ties the answer of a handshake to its request.
 * Wire: i64, not 0.
 */
export type Nonce = bigint;

/**
 * Milliseconds since the Unix epoch, UTC.
 * Wire: i53, unit ms.
 */
export type Timestamp = number;

/**
 * Belongs to the application; the protocol does not look inside.
 * Wire: bytes<i32>.
 */
export type Payload = Uint8Array;

/**
 * What a client can do: name to version or setting.
 * Wire: map<u16, string<u16>, string<u16>>, count at least 1.
 */
export type Capabilities = Readonly<Record<string, string>>;

/**
 * How long something lasts, in milliseconds.
 * Wire: u32, unit ms.
 */
export type Millis = number;

/**
 * A position in the replicated log, from 1. 0 means unknown.
 * Wire: u53.
 */
export type LogIndex = number;

/**
 * The random number that one leadership gives to its entries. 0 in a log of format 1, which has none.
 * Wire: u53.
 */
export type Epoch = number;

/** One entry of the log. Stores with the same epoch at an index have the same entries up to there. */
export interface Position {
  readonly epoch: Epoch;
  readonly index: LogIndex;
}

/** What a store contains, so that a client can tell whether it has everything that the client has seen. */
export interface History {
  /** The last entry that the server has applied. */
  readonly index: LogIndex;
  /**
   * The first entry of each epoch, oldest first. A list of 64 may lack older ones.
   * Wire: list<u16, Position>, count at most 64.
   */
  readonly epochs: ReadonlyArray<Position>;
  /** The last entry that ended all sessions after a restore, or 0. */
  readonly restoreIndex: LogIndex;
}

/**
 * Explains to people what is wrong with a request, or why it is refused.
 * Wire: string<u16>, length at most 1024.
 */
export type Detail = string;

/**
 * Where clients reach a member: a URL of the transport.
 * Wire: string<u16>, length 1 to 1024.
 */
export type Address = string;

/** One member of the cluster, and where it listens for clients. */
export interface Member {
  readonly memberId: MemberId;
  readonly address: Address;
}

/**
 * The members of the cluster and their addresses for clients. Empty means unknown.
 * Wire: list<u16, Member>.
 */
export type Members = ReadonlyArray<Member>;

/**
 * Names one command of one owner, in all of that owner's sessions.
 * Wire: string<u8>, length at least 1.
 */
export type IdempotencyKey = string;

/**
 * The client that a gateway acts for, in the place of the session's owner: "user NAME", a public key in Z85, or
 * empty for a client that has proven nothing. A server accepts it only from its gateways.
 * Wire: string<u8>.
 */
export type Caller = string;

/**
 * A version of the service's schema.
 * Wire: u32.
 */
export type SchemaVersion = number;

/** The versions of the schema that a service has. A client that is ahead writes its calls in the newest of them. */
export interface ServiceSchema {
  /** Older ones are retired. */
  readonly oldest: SchemaVersion;
  /** Rows are stored in it, and no command may be newer. */
  readonly active: SchemaVersion;
  /** The newest one that the leader's code reads. */
  readonly newest: SchemaVersion;
  /**
   * In development, and from a strict service: a digest of each call's layout in each version. A client sends no
   * call whose digest is missing here.
   * Wire: list<u16, u32>.
   */
  readonly layouts?: ReadonlyArray<number> | undefined;
}

/** Who a server takes a client for. */
export interface Identity {
  /**
   * "user NAME", a public key in Z85, or empty for a client that has proven nothing.
   * Wire: string<u8>.
   */
  readonly owner: string;
  /**
   * Absent if the service has no tenants. Empty for a client that belongs to none of them.
   * Wire: string<u8>.
   */
  readonly tenant?: string | undefined;
}

/**
 * Names a watch within its connection. The client chooses it.
 * Wire: u32.
 */
export type WatchId = number;

/**
 * A number of answers that the server may send.
 * Wire: u16, range at least 1.
 */
export type Credit = number;

/**
 * The name of something that a client can do.
 * Wire: string<u16>.
 */
export type Capability = string;

/**
 * Numbers the jobs of a cluster.
 * Wire: u53.
 */
export type WorkId = number;

/**
 * Numbers the attempts at one job, from 1.
 * Wire: u32, range at least 1.
 */
export type Attempt = number;

/**
 * How an attempt at a job has ended.
 * Wire: u8 tag, then the fields of the case.
 */
export type WorkOutcome =
  | WorkOutcomeDone
  | WorkOutcomeFailed
  | WorkOutcomeReturned;

/**
 * The work is done.
 * Wire: tag 1, since version 3.
 */
export interface WorkOutcomeDone {
  readonly type: "Done";
  readonly result: Payload;
}

/**
 * The attempt has failed.
 * Wire: tag 2, since version 3.
 */
export interface WorkOutcomeFailed {
  readonly type: "Failed";
  readonly problem: Detail;
  /**
   * A gateway leaves it out if it cannot tell. The leader then judges by the text.
   * Wire: since version 4.
   */
  readonly cause?: FailureCause | undefined;
  /**
   * True if the job has run, but its result does not fit the service's schema or a limit.
   * Wire: bool, since version 6.
   */
  readonly isResultInvalid?: boolean | undefined;
}

/**
 * The worker has not begun the job, so the attempt does not count.
 * Wire: tag 3, since version 3.
 */
export interface WorkOutcomeReturned {
  readonly type: "Returned";
}

/**
 * Why a worker has failed an attempt.
 *
 * - `Handler`: It has read the job, or no other version of the schema would help. Wire: tag 1, since version 4.
 * - `Version`: It cannot read the version of the schema in which it got the job. Wire: tag 2, since version 4.
 *
 * Wire: u8.
 */
export type FailureCause =
  | "Handler"
  | "Version";

/** The number on the wire of each FailureCause. */
export const failureCauseTags: Readonly<Record<FailureCause, number>> = {
  Handler: 1,
  Version: 2,
};

/**
 * Why a call was refused, if a client can do something about it.
 *
 * - `AnswerTooNew`: The call's version of the service's schema has no place for the answer. Wire: tag 1, since
 * version 4.
 *
 * Wire: u8.
 */
export type RefusalCause = "AnswerTooNew";

/** The number on the wire of each RefusalCause. */
export const refusalCauseTags: Readonly<Record<RefusalCause, number>> = {
  AnswerTooNew: 1,
};

/**
 * Why a call was refused. A reader treats a kind that it does not know like Declined.
 *
 * - `Declined`: The handler has thrown an error of its own, or the call is not valid. Wire: tag 1, since version
 * 5.
 * - `Forbidden`: An access rule denies the call. Wire: tag 2, since version 5.
 * - `Overloaded`: A rate or a quota is used up; see limit and retryAfter. Wire: tag 3, since version 5.
 * - `Full`: The service has reached a limit of its tables, timers or jobs; see limit. Wire: tag 4, since version
 * 5.
 * - `Migrating`: A migration has locked a table that the call uses. Wire: tag 5, since version 5.
 * - `Bug`: The handler has a bug. The detail may contain data, and is empty if the service hides it. Wire: tag
 * 6, since version 5.
 * - `HandlerFault`: The handler has broken a rule of the server. Every caller may see the detail. Wire: tag 7,
 * since version 5.
 * - `AnswerTooNew`: The call's version of the schema cannot hold the answer, or the call is removed. Wire: tag
 * 8, since version 5.
 * - `NotInActiveVersion`: No version of the schema up to activeVersion can read the call. Wire: tag 9, since
 * version 5.
 *
 * Wire: u8.
 */
export type RefusalKind =
  | "Declined"
  | "Forbidden"
  | "Overloaded"
  | "Full"
  | "Migrating"
  | "Bug"
  | "HandlerFault"
  | "AnswerTooNew"
  | "NotInActiveVersion"
  | { readonly unknown: number };

/** The number on the wire of each RefusalKind. */
export const refusalKindTags: Readonly<Record<Extract<RefusalKind, string>, number>> = {
  Declined: 1,
  Forbidden: 2,
  Overloaded: 3,
  Full: 4,
  Migrating: 5,
  Bug: 6,
  HandlerFault: 7,
  AnswerTooNew: 8,
  NotInActiveVersion: 9,
};

/** Why a call has changed nothing. Programs decide by the fields, and never by the words of the detail. */
export interface Refusal {
  readonly kind: RefusalKind;
  readonly detail: Detail;
  /**
   * The name of the limit that was reached.
   * Wire: string<u8>.
   */
  readonly limit?: string | undefined;
  /**
   * How many milliseconds to wait before another attempt.
   * Wire: u53.
   */
  readonly retryAfter?: number | undefined;
  /**
   * The active version of the service's schema.
   * Wire: u32.
   */
  readonly activeVersion?: number | undefined;
}

/**
 * The idempotency key of a job, in place of the one made from the store and the job's id.
 * Wire: string<u8>, length at least 1.
 */
export type JobKey = string;

/** One of the jobs that a combined job stands for. */
export interface JobPart {
  readonly workId: WorkId;
  readonly key?: JobKey | undefined;
}

/**
 * Why a session was not created or continued.
 *
 * - `NotLeader`: This member does not lead the cluster. Wire: tag 1, since version 1.
 * - `SessionExpired`: The session is unknown or has expired. Wire: tag 2, since version 1.
 * - `InvalidCapabilities`: The capabilities are malformed or not supported. Wire: tag 3, since version 1.
 * - `Other`: Another reason. Wire: tag 4, since version 1.
 * - `UnsupportedVersion`: The server does not speak the version of the handshake. Wire: tag 5, since version 2.
 * - `Overloaded`: There are too many sessions, or clients request them too fast; see retryAfter. Wire: tag 6,
 * since version 2.
 * - `ClusterUnavailable`: The cluster can commit or decide nothing at present; see retryAfter. Wire: tag 7,
 * since version 2.
 * - `Unauthorized`: This client may not have the session; see detail. Wire: tag 8, since version 2.
 *
 * Wire: u8.
 */
export type RejectionReason =
  | "NotLeader"
  | "SessionExpired"
  | "InvalidCapabilities"
  | "Other"
  | "UnsupportedVersion"
  | "Overloaded"
  | "ClusterUnavailable"
  | "Unauthorized";

/** The number on the wire of each RejectionReason. */
export const rejectionReasonTags: Readonly<Record<RejectionReason, number>> = {
  NotLeader: 1,
  SessionExpired: 2,
  InvalidCapabilities: 3,
  Other: 4,
  UnsupportedVersion: 5,
  Overloaded: 6,
  ClusterUnavailable: 7,
  Unauthorized: 8,
};

/**
 * Why the server ended a session or its connection.
 *
 * - `Shutdown`: The server shuts down and ends the connection. Wire: tag 1, since version 1.
 * - `NotLeaderAnymore`: The server does not lead the cluster, or no longer leads it. Wire: tag 2, since version
 * 1.
 * - `SessionError`: The client sent a message that the state of the session does not allow. Wire: tag 3, since
 * version 1.
 * - `ConnectionClosed`: The connection is lost. The client's own socket delivers this value; it is never sent.
 * Wire: tag 4, since version 1.
 * - `SessionExpired`: No keep-alive came in time. Wire: tag 5, since version 1.
 *
 * Wire: u8.
 */
export type SessionCloseReason =
  | "Shutdown"
  | "NotLeaderAnymore"
  | "SessionError"
  | "ConnectionClosed"
  | "SessionExpired";

/** The number on the wire of each SessionCloseReason. */
export const sessionCloseReasonTags: Readonly<Record<SessionCloseReason, number>> = {
  Shutdown: 1,
  NotLeaderAnymore: 2,
  SessionError: 3,
  ConnectionClosed: 4,
  SessionExpired: 5,
};

/**
 * Why the client ends its session.
 *
 * - `ClientShutdown`: The client shuts down. Wire: tag 1, since version 1.
 *
 * Wire: u8.
 */
export type CloseReason = "ClientShutdown";

/** The number on the wire of each CloseReason. */
export const closeReasonTags: Readonly<Record<CloseReason, number>> = {
  ClientShutdown: 1,
};

/**
 * Why a command has no result. In version 1 an enumeration of one value.
 * Wire: u8 tag, then the fields of the case.
 */
export type RequestFailure =
  | RequestFailureResponseEvicted
  | RequestFailureNotLeader
  | RequestFailureInvalidRequest
  | RequestFailureOverloaded
  | RequestFailureSessionExpired
  | RequestFailureKeyReused
  | RequestFailureKeysFull
  | RequestFailureUnsupported
  | RequestFailureAttemptOver
  | RequestFailureRequestIdUsed;

/**
 * The answer is no longer kept (see lowestPendingRequestId).
 * Wire: tag 1, since version 1.
 */
export interface RequestFailureResponseEvicted {
  readonly type: "ResponseEvicted";
}

/**
 * This member does not lead the cluster, and did not put the command into the log.
 * Wire: tag 2, since version 2.
 */
export interface RequestFailureNotLeader {
  readonly type: "NotLeader";
  /** The leader, if known. */
  readonly leaderId?: MemberId | undefined;
}

/**
 * The command was refused because of its content. It changed nothing, and would be refused again.
 * Wire: tag 3, since version 2.
 */
export interface RequestFailureInvalidRequest {
  readonly type: "InvalidRequest";
  readonly detail: Detail;
  /** Wire: since version 4. */
  readonly cause?: RefusalCause | undefined;
  /**
   * If present, it replaces the other fields.
   * Wire: since version 5.
   */
  readonly refusal?: Refusal | undefined;
}

/**
 * Too many requests wait already, the client exceeds its rate, or the cluster can commit nothing. The command
 * was not accepted and may be sent again.
 * Wire: tag 4, since version 2.
 */
export interface RequestFailureOverloaded {
  readonly type: "Overloaded";
  /** How long to wait before sending it again. */
  readonly retryAfter: Millis;
}

/**
 * The session has ended.
 * Wire: tag 5, since version 2.
 */
export interface RequestFailureSessionExpired {
  readonly type: "SessionExpired";
}

/**
 * The idempotency key belongs to a command with other bytes.
 * Wire: tag 6, since version 3.
 */
export interface RequestFailureKeyReused {
  readonly type: "KeyReused";
}

/**
 * The cluster has no capacity for another idempotency key. The command was not applied.
 * Wire: tag 7, since version 3.
 */
export interface RequestFailureKeysFull {
  readonly type: "KeysFull";
}

/**
 * The store cannot record this request until it is upgraded. The request changed nothing.
 * Wire: tag 8, since version 3.
 */
export interface RequestFailureUnsupported {
  readonly type: "Unsupported";
  readonly detail: Detail;
  /**
   * If present, it replaces the other fields.
   * Wire: since version 5.
   */
  readonly refusal?: Refusal | undefined;
}

/**
 * The attempt that FinishWork names has already ended, or is not this worker's. The report changed nothing.
 * Wire: tag 9, since version 3.
 */
export interface RequestFailureAttemptOver {
  readonly type: "AttemptOver";
}

/**
 * Another command has this id, or the session is past it (see lowestPendingRequestId). So another process has
 * used the session. This copy of the command changed nothing, but an earlier copy may have been applied.
 * Wire: tag 10 (0xa), since version 7.
 */
export interface RequestFailureRequestIdUsed {
  readonly type: "RequestIdUsed";
}

/**
 * Why a query has no result. The tags are those of RequestFailure.
 * Wire: u8 tag, then the fields of the case.
 */
export type QueryFailure =
  | QueryFailureNotLeader
  | QueryFailureInvalidRequest
  | QueryFailureOverloaded
  | QueryFailureSessionExpired;

/**
 * This member does not lead the cluster.
 * Wire: tag 2, since version 2.
 */
export interface QueryFailureNotLeader {
  readonly type: "NotLeader";
  /** The leader, if known. */
  readonly leaderId?: MemberId | undefined;
}

/**
 * The query was refused because of its content.
 * Wire: tag 3, since version 2.
 */
export interface QueryFailureInvalidRequest {
  readonly type: "InvalidRequest";
  readonly detail: Detail;
  /** Wire: since version 4. */
  readonly cause?: RefusalCause | undefined;
  /**
   * If present, it replaces the other fields.
   * Wire: since version 5.
   */
  readonly refusal?: Refusal | undefined;
}

/**
 * Too many requests wait already, the client exceeds its rate, or the cluster can read nothing at present. The
 * query may be sent again.
 * Wire: tag 4, since version 2.
 */
export interface QueryFailureOverloaded {
  readonly type: "Overloaded";
  /** How long to wait before sending it again. */
  readonly retryAfter: Millis;
}

/**
 * The session has ended.
 * Wire: tag 5, since version 2.
 */
export interface QueryFailureSessionExpired {
  readonly type: "SessionExpired";
}

/**
 * Open a new session.
 * Wire: tag 1, since version 1.
 */
export interface CreateSession {
  readonly type: "CreateSession";
  readonly capabilities: Capabilities;
  readonly nonce: Nonce;
  /**
   * How long the session should outlive the client's last sign of life. If absent, the server decides.
   * Wire: since version 2.
   */
  readonly sessionTimeout?: Millis | undefined;
}

/**
 * Resume a session on this connection.
 * Wire: tag 2, since version 1.
 */
export interface ContinueSession {
  readonly type: "ContinueSession";
  readonly sessionId: SessionId;
  readonly nonce: Nonce;
  /**
   * The newest entry that the client has seen, if the history in SessionContinued lacks it. The client then
   * repeats its handshake over the same connection. The server makes sure that it still leads, and ends the
   * session if the entry is still missing.
   * Wire: since version 3.
   */
  readonly seen?: Position | undefined;
}

/**
 * Keep the session alive and measure the round trip.
 * Wire: tag 3, since version 1.
 */
export interface KeepAlive {
  readonly type: "KeepAlive";
  readonly timestamp: Timestamp;
}

/**
 * Submit a command. Repeating it with the same id does not apply it twice.
 * Wire: tag 4, since version 1.
 */
export interface ClientRequest {
  readonly type: "ClientRequest";
  readonly requestId: RequestId;
  /** The client no longer waits for answers below this id, so the server may forget them. */
  readonly lowestPendingRequestId: RequestId;
  readonly payload: Payload;
  readonly createdAt: Timestamp;
  /**
   * While the cluster keeps the key, a command of the same owner with this key gets the first one's result.
   * Wire: since version 3.
   */
  readonly idempotencyKey?: IdempotencyKey | undefined;
  /** Wire: since version 3. */
  readonly caller?: Caller | undefined;
}

/**
 * Confirm that every server request up to this one has arrived.
 * Wire: tag 5, since version 1.
 */
export interface ServerRequestAck {
  readonly type: "ServerRequestAck";
  readonly requestId: RequestId;
}

/**
 * End the session for good.
 * Wire: tag 6, since version 1.
 */
export interface CloseSession {
  readonly type: "CloseSession";
  readonly reason: CloseReason;
}

/**
 * The connection is lost and the session goes on. The server's own socket delivers this message; it is never
 * sent.
 * Wire: tag 7, since version 1.
 */
export interface ConnectionClosed {
  readonly type: "ConnectionClosed";
}

/**
 * Read the state without changing it. Queries are not replicated.
 * Wire: tag 8, since version 1.
 */
export interface Query {
  readonly type: "Query";
  readonly correlationId: CorrelationId;
  readonly payload: Payload;
  readonly createdAt: Timestamp;
  /** Wire: since version 3. */
  readonly caller?: Caller | undefined;
}

/**
 * Several requests in one frame, as if they had arrived one after the other. A batch contains no handshake.
 * Wire: tag 9, since version 2.
 */
export interface ClientBatch {
  readonly type: "Batch";
  /**
   * The messages, in this order.
   * Wire: list<u16, message<u32>>, count at least 1.
   */
  readonly items: ReadonlyArray<ClientMessage>;
}

/**
 * The trace that a command belongs to, as defined by W3C Trace Context. It comes before the ClientRequest, and
 * only if the trace is sampled. A server without tracing ignores it.
 * Wire: tag 10 (0xa), since version 2.
 */
export interface RequestTrace {
  readonly type: "RequestTrace";
  /** The id of the ClientRequest. */
  readonly requestId: RequestId;
  /**
   * Names the trace.
   * Wire: bytes[16].
   */
  readonly traceId: Uint8Array;
  /**
   * The span of the client that waits for the answer.
   * Wire: bytes[8].
   */
  readonly spanId: Uint8Array;
  /**
   * The flags of the traceparent. Bit 0 means sampled.
   * Wire: u8.
   */
  readonly flags: number;
}

/**
 * Ask for the result of a query now, and again whenever it has changed. A watch is not replicated, and ends with
 * its connection or the next handshake. It replaces a watch with the same id.
 * Wire: tag 11 (0xb), since version 3.
 */
export interface Watch {
  readonly type: "Watch";
  readonly watchId: WatchId;
  /** Each WatchAnswer uses up one. Without credit, the server skips results. */
  readonly credit: Credit;
  readonly payload: Payload;
  readonly caller?: Caller | undefined;
}

/**
 * Add to the credit of a watch. The server ignores an id that it does not know.
 * Wire: tag 12 (0xc), since version 3.
 */
export interface WatchCredit {
  readonly type: "WatchCredit";
  readonly watchId: WatchId;
  readonly credit: Credit;
}

/**
 * End a watch. Answers that are already on their way still arrive.
 * Wire: tag 13 (0xd), since version 3.
 */
export interface Unwatch {
  readonly type: "Unwatch";
  readonly watchId: WatchId;
}

/**
 * End an attempt at a job. It is numbered, ordered and repeated like a ClientRequest. If it counts, the answer
 * is a ClientResponse with an empty result.
 * Wire: tag 14 (0xe), since version 3.
 */
export interface FinishWork {
  readonly type: "FinishWork";
  readonly requestId: RequestId;
  readonly lowestPendingRequestId: RequestId;
  readonly workId: WorkId;
  readonly attempt: Attempt;
  readonly outcome: WorkOutcome;
  readonly caller?: Caller | undefined;
}

/**
 * Ask for work on demand; only a gateway may. It is numbered, ordered and repeated like a ClientRequest, and the
 * answer is a ClientResponse with an empty result. Each job comes as a WorkRequest. It outlives the session
 * until its time limit, and any gateway may finish it.
 * Wire: tag 15 (0xf), since version 3.
 */
export interface TakeWork {
  readonly type: "TakeWork";
  readonly requestId: RequestId;
  readonly lowestPendingRequestId: RequestId;
  readonly capability: Capability;
  /**
   * How many more jobs the session wants. It replaces the last count.
   * Wire: u16.
   */
  readonly count: number;
}

/**
 * Ask for WatchesCurrent: once now, and then after the answers to watches and commands. A watch whose query is
 * refused then goes on. This ends with the connection or the next handshake.
 * Wire: tag 16 (0x10), since version 4.
 */
export interface GroupWatches {
  readonly type: "GroupWatches";
}

/** Every message of the family `client`. */
export type ClientMessage =
  | CreateSession
  | ContinueSession
  | KeepAlive
  | ClientRequest
  | ServerRequestAck
  | CloseSession
  | ConnectionClosed
  | Query
  | ClientBatch
  | RequestTrace
  | Watch
  | WatchCredit
  | Unwatch
  | FinishWork
  | TakeWork
  | GroupWatches;

/**
 * The session is open.
 * Wire: tag 1, since version 1.
 */
export interface SessionCreated {
  readonly type: "SessionCreated";
  readonly sessionId: SessionId;
  readonly nonce: Nonce;
  /**
   * How long the session outlives the client's last sign of life. 0 means unknown.
   * Wire: since version 2.
   */
  readonly sessionTimeout: Millis;
  /** Wire: since version 2. */
  readonly members: Members;
  /**
   * The leader of the cluster, if known.
   * Wire: since version 2.
   */
  readonly leaderId?: MemberId | undefined;
  /**
   * The server's clock when it answered.
   * Wire: since version 2.
   */
  readonly serverTime?: Timestamp | undefined;
  /**
   * What the store contains.
   * Wire: since version 3.
   */
  readonly history?: History | undefined;
  /**
   * A client that had another identity before must not send the calls that wait, even in a new session.
   * Wire: since version 4.
   */
  readonly identity?: Identity | undefined;
  /**
   * Absent if the state machine has no schema.
   * Wire: since version 4.
   */
  readonly schema?: ServiceSchema | undefined;
  /**
   * True if the state machine acts on the end of a session, for example by releasing its locks.
   * Wire: bool, since version 7.
   */
  readonly hasEndHandler?: boolean | undefined;
}

/**
 * The session is resumed.
 * Wire: tag 2, since version 1.
 */
export interface SessionContinued {
  readonly type: "SessionContinued";
  readonly nonce: Nonce;
  /**
   * How long the session outlives the client's last sign of life. 0 means unknown.
   * Wire: since version 2.
   */
  readonly sessionTimeout: Millis;
  /** Wire: since version 2. */
  readonly members: Members;
  /**
   * The leader of the cluster, if known.
   * Wire: since version 2.
   */
  readonly leaderId?: MemberId | undefined;
  /**
   * The server's clock when it answered.
   * Wire: since version 2.
   */
  readonly serverTime?: Timestamp | undefined;
  /**
   * What the store contains.
   * Wire: since version 3.
   */
  readonly history?: History | undefined;
  /**
   * A client that had another identity before must not send the calls that wait, even in a new session.
   * Wire: since version 4.
   */
  readonly identity?: Identity | undefined;
  /**
   * Absent if the state machine has no schema.
   * Wire: since version 4.
   */
  readonly schema?: ServiceSchema | undefined;
  /**
   * True if the state machine acts on the end of a session, for example by releasing its locks.
   * Wire: bool, since version 7.
   */
  readonly hasEndHandler?: boolean | undefined;
}

/**
 * The session was not created or continued.
 * Wire: tag 3, since version 1.
 */
export interface SessionRejected {
  readonly type: "SessionRejected";
  readonly reason: RejectionReason;
  readonly nonce: Nonce;
  /** The leader of the cluster, if known. */
  readonly leaderId?: MemberId | undefined;
  /**
   * How long to wait before the next attempt.
   * Wire: since version 2.
   */
  readonly retryAfter?: Millis | undefined;
  /** Wire: since version 2. */
  readonly members: Members;
  /**
   * Explains the reason to people. If the application decided, it is the application's text.
   * Wire: since version 2.
   */
  readonly detail?: Detail | undefined;
  /**
   * With SessionExpired, what the store contains. It tells the client whether the store was restored.
   * Wire: since version 3.
   */
  readonly history?: History | undefined;
}

/**
 * The server has ended the session or its connection.
 * Wire: tag 4, since version 1.
 */
export interface SessionClosed {
  readonly type: "SessionClosed";
  readonly reason: SessionCloseReason;
  /** The leader of the cluster, if known. */
  readonly leaderId?: MemberId | undefined;
}

/**
 * Answer to KeepAlive.
 * Wire: tag 5, since version 1.
 */
export interface KeepAliveResponse {
  readonly type: "KeepAliveResponse";
  /** The timestamp of the KeepAlive. */
  readonly timestamp: Timestamp;
}

/**
 * The result of a command.
 * Wire: tag 6, since version 1.
 */
export interface ClientResponse {
  readonly type: "ClientResponse";
  readonly requestId: RequestId;
  readonly result: Payload;
  /**
   * The entry of the log that applied the command.
   * Wire: since version 2.
   */
  readonly commitIndex: LogIndex;
  /**
   * Present if the result was kept under the idempotency key. This entry applied the key's first command.
   * Wire: since version 3.
   */
  readonly firstIndex?: LogIndex | undefined;
}

/**
 * Work for the client. The server repeats it until the client acknowledges it. Ids run 1, 2, 3, … within a
 * session.
 * Wire: tag 7, since version 1.
 */
export interface ServerRequest {
  readonly type: "ServerRequest";
  readonly requestId: RequestId;
  readonly payload: Payload;
  readonly createdAt: Timestamp;
  /**
   * The last entry that the server had applied.
   * Wire: since version 3.
   */
  readonly logIndex?: LogIndex | undefined;
}

/**
 * A command has no result.
 * Wire: tag 8, since version 1.
 */
export interface RequestError {
  readonly type: "RequestError";
  readonly requestId: RequestId;
  readonly reason: RequestFailure;
}

/**
 * The result of a query.
 * Wire: tag 9, since version 1.
 */
export interface QueryResponse {
  readonly type: "QueryResponse";
  readonly correlationId: CorrelationId;
  readonly result: Payload;
  /**
   * The last entry that the server had applied.
   * Wire: since version 3.
   */
  readonly logIndex?: LogIndex | undefined;
}

/**
 * A query has no result.
 * Wire: tag 10 (0xa), since version 2.
 */
export interface QueryError {
  readonly type: "QueryError";
  readonly correlationId: CorrelationId;
  readonly reason: QueryFailure;
}

/**
 * The members of the cluster or its leader have changed. The connection stays open.
 * Wire: tag 11 (0xb), since version 2.
 */
export interface ClusterChanged {
  readonly type: "ClusterChanged";
  readonly members: Members;
  /** The leader of the cluster, if known. */
  readonly leaderId?: MemberId | undefined;
  /**
   * Is there if another version is active.
   * Wire: since version 4.
   */
  readonly schema?: ServiceSchema | undefined;
}

/**
 * Several answers in one frame, as if they had arrived one after the other. A batch contains no answer to a
 * handshake.
 * Wire: tag 12 (0xc), since version 2.
 */
export interface ServerBatch {
  readonly type: "Batch";
  /**
   * The messages, in this order.
   * Wire: list<u16, message<u32>>, count at least 1.
   */
  readonly items: ReadonlyArray<ServerMessage>;
}

/**
 * A new epoch has begun. Higher indexes in later messages belong to it.
 * Wire: tag 13 (0xd), since version 3.
 */
export interface EpochBegan {
  readonly type: "EpochBegan";
  /** The first entry of the epoch. */
  readonly first: Position;
}

/**
 * The newest result of a watched query. The first answer is linearizable. Later ones never go back. The server
 * avoids sending the same result twice, but may do so after a watch has had to wait.
 * Wire: tag 14 (0xe), since version 3.
 */
export interface WatchAnswer {
  readonly type: "WatchAnswer";
  readonly watchId: WatchId;
  readonly result: Payload;
  /** The last entry that the server had applied. */
  readonly logIndex: LogIndex;
}

/**
 * A watch has ended, or has not begun.
 * Wire: tag 15 (0xf), since version 3.
 */
export interface WatchError {
  readonly type: "WatchError";
  readonly watchId: WatchId;
  readonly reason: QueryFailure;
}

/**
 * An attempt at a job, which the worker ends by FinishWork. It needs no acknowledgement: the server sends it
 * again after each handshake for as long as the attempt runs, and the client drops repetitions.
 * Wire: tag 16 (0x10), since version 3.
 */
export interface WorkRequest {
  readonly type: "WorkRequest";
  readonly workId: WorkId;
  readonly attempt: Attempt;
  readonly capability: Capability;
  readonly payload: Payload;
  /**
   * The time that is left, if the attempt has a time limit. A gateway gets 0 and no payload for an attempt that
   * was over before it was sent, so that it can count the jobs that it has asked for.
   */
  readonly timeout?: Millis | undefined;
  /** The last entry that the server had applied. */
  readonly logIndex: LogIndex;
  /** Wire: since version 4. */
  readonly key?: JobKey | undefined;
  /**
   * The parts of a combined job, in order.
   * Wire: list<u16, JobPart>, since version 4.
   */
  readonly parts?: ReadonlyArray<JobPart> | undefined;
}

/**
 * Every watch that has been answered now has its result as of one entry, which includes every command that was
 * answered before. A client shows the answers that it has held back. It waits while a changed watch has no
 * credit.
 * Wire: tag 17 (0x11), since version 4.
 */
export interface WatchesCurrent {
  readonly type: "WatchesCurrent";
  /** That entry. */
  readonly logIndex: LogIndex;
}

/**
 * After GroupWatches: the query or its rule has refused a watch. This uses up one credit. The watch goes on, and
 * is answered again when something changes that they have read.
 * Wire: tag 18 (0x12), since version 4.
 */
export interface WatchRefused {
  readonly type: "WatchRefused";
  readonly watchId: WatchId;
  readonly reason: QueryFailure;
}

/** Every message of the family `server`. */
export type ServerMessage =
  | SessionCreated
  | SessionContinued
  | SessionRejected
  | SessionClosed
  | KeepAliveResponse
  | ClientResponse
  | ServerRequest
  | RequestError
  | QueryResponse
  | QueryError
  | ClusterChanged
  | ServerBatch
  | EpochBegan
  | WatchAnswer
  | WatchError
  | WorkRequest
  | WatchesCurrent
  | WatchRefused;
