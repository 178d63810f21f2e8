import type { ProtocolVersion } from "../../../generated/protocol/codec.ts";
import type {
  Capabilities,
  ClientMessage,
  ContinueSession,
  Member,
  MemberId,
  Position,
  RequestId,
  ServerMessage,
  ServerRequest,
  SessionId,
  WatchId,
  WorkOutcome,
  WorkRequest,
} from "../../../generated/protocol/messages.ts";
import type { RequestError, SessionError } from "../shared/errors.ts";
import type { AnswerHead, FrameLengths } from "../shared/message-head.ts";
import type { Call } from "./call.ts";
import type { CircuitState } from "./circuit-breaker.ts";
import type { Extension } from "./extension-calls.ts";
import type { GatewayJob, GatewayJobs } from "./gateway-jobs.ts";
import type { ClientSessionLimits } from "./limits.ts";
import type { FlowCall } from "./plain-flows.ts";
import type { SavedSession } from "./request-id-reserve.ts";
import type { RetryPolicy } from "./retry-policy.ts";
import type { VersionedParts } from "./schema-fit.ts";

/** Options of `ClientSession`. All durations are milliseconds. */
export interface ClientSessionOptions {
  /** The cluster's members, in the order in which the client tries them. */
  readonly members: readonly Member[];
  /** The application's capabilities. */
  readonly capabilities: Capabilities;
  /** @internal Lets the session fall back to a version of the schema that the server has. */
  readonly codec?: VersionedParts | undefined;
  /** The newest version of the protocol that this client speaks. */
  readonly protocolVersionMax: ProtocolVersion;
  /**
   * The version of each connection until the server has answered. Default: 1, because an older server may have taken over
   * the address.
   */
  readonly openingVersion?: ProtocolVersion | undefined;
  /** How long the session should survive after the last contact; `undefined` leaves this to the server. */
  readonly sessionTimeoutMs: number | undefined;
  /**
   * Time between two keep-alives. `undefined` stands for a third of the session timeout, or for the default if that is
   * shorter.
   */
  readonly keepAliveIntervalMs: number | undefined;
  /** Time limit for one attempt at one member, and for the answer to a keep-alive. */
  readonly connectionTimeoutMs: number;
  /** Time after which a request without an answer is sent again. */
  readonly resendAfterMs: number;
  /** @internal The client's own delays, circuit breakers and number of attempts. */
  readonly retry?: RetryPolicy | undefined;
  /** Offset from monotonic time to Unix time, in milliseconds. */
  readonly epochOffsetMs: number;
  /** Returns random numbers from 0 up to 1. */
  readonly random: () => number;
  /** Returns a random signed 64-bit integer other than 0. */
  readonly newNonce: () => bigint;
  /** Whether the transport accepts an address. */
  readonly isAddress: (address: string) => boolean;
  /** The session of an earlier process that this client continues; `undefined` for a new session. */
  readonly resumed?: SavedSession | undefined;
  /** Whether the session is saved for another process. If so, commands wait until their ids are reserved. */
  readonly savesSession?: boolean;
  /**
   * Returns the first request id of a session that no other client of this process has reserved. It is called when the
   * cluster grants the `resumed` session, because that token may be an old one by then.
   */
  readonly firstFreeId?: ((sessionId: SessionId) => RequestId) | undefined;
  /** Whether the client begins a new session when the cluster has ended its session. */
  readonly renewSession?: boolean;
  /** Whether the watches update together, and commands resolve only when the watches show them. */
  readonly consistentWatches?: boolean | undefined;
  /**
   * How many jobs the application handles at once. Without it the client is not a worker, and `startWork` passes on
   * every job that arrives, which is what a gateway needs.
   */
  readonly jobsMax?: number | undefined;
  /** @internal The versions of the application's schema in which a worker reads its jobs. */
  readonly jobVersions?: readonly number[] | undefined;
  /** @internal Whether the client is a gateway that understands job notices. It confirms each job by a keep-alive. */
  readonly takesNotices?: boolean | undefined;
  /** @internal Creates a gateway's job handling. The gateway supplies it, so that browser bundles leave it out. */
  readonly gatewayJobs?: ((start: (job: GatewayJob) => void) => GatewayJobs) | undefined;
  /**
   * Whether the shell performs the effects `ask` and `stopAsking`. Without them the client needs half a minute to give
   * up on a silent leader.
   */
  readonly asksForLeader?: boolean;
  /** The limits of this session; by default those of the exported `limits`. */
  readonly limits?: ClientSessionLimits | undefined;
}

export interface JobEnded {
  readonly type: "jobEnded";
  readonly request: WorkRequest;
  readonly outcome: WorkOutcome;
}

/** An event that `ClientSession.step` handles. */
export type ClientEvent =
  /** The application connects: find the leader, then begin a session or continue the existing one. */
  | { readonly type: "connect" }
  /**
   * The application disconnects: close the connection and fail every waiting call. The session continues, and `connect`
   * returns to it.
   */
  | { readonly type: "disconnect" }
  /** The application makes one call: a command or a query. */
  | Call
  /** The application makes several calls, in this order. They can share frames. */
  | { readonly type: "calls"; readonly calls: readonly Call[] }
  /** The application aborts a call. */
  | { readonly type: "abort"; readonly call: Call; readonly cause: unknown }
  /** The application took a delivered server request, which frees buffer space for another. */
  | { readonly type: "taken" }
  /** The application has handled every server request up to this one. */
  | { readonly type: "acknowledge"; readonly requestId: number }
  /**
   * The application could not handle a server request that it received for the `attempt`th time, and wants it again.
   */
  | { readonly type: "giveBack"; readonly request: ServerRequest; readonly attempt: number }
  /** The application begins a watch, with an id that no open watch has. `caller`: the client that a gateway acts for. */
  | {
      readonly type: "watch";
      readonly watchId: WatchId;
      readonly payload: Uint8Array;
      /** The name of the query, if a codec has encoded it. */
      readonly name?: string | undefined;
      readonly caller?: string | undefined;
      /** The application takes every answer without `nextAnswer`, and keeps the watch after an error. */
      readonly isSubscription?: boolean | undefined;
    }
  /** The application waits for one answer of a watch. */
  | { readonly type: "nextAnswer"; readonly watchId: WatchId }
  /** The application ends a watch. */
  | { readonly type: "unwatch"; readonly watchId: WatchId }
  /** The handler of a job from `startWork` has ended. */
  | JobEnded
  /** Several handlers have ended, in this order. Their reports can share frames. */
  | { readonly type: "outcomes"; readonly outcomes: readonly JobEnded[] }
  /** The application wants no more jobs: close the client when the running jobs are reported. */
  | { readonly type: "drain" }
  /** A message from the server has arrived. */
  | { readonly type: "received"; readonly version: ProtocolVersion; readonly message: ServerMessage }
  /** An answer of version 1 is arriving that is too long to receive. */
  | { readonly type: "tooLong"; readonly answer: AnswerHead; readonly frame: FrameLengths }
  /** More of a long frame has arrived, at either end of the connection. */
  | { readonly type: "progressed" }
  /**
   * The second connection, which the effect `ask` opened, has received its first message, or has closed without one.
   */
  | { readonly type: "asked"; readonly answer: ServerMessage | undefined }
  /** The connection was lost. */
  | { readonly type: "connectionLost"; readonly reason: string }
  /** The transport has learned that the server does not admit this client, and would not admit it later either. */
  | { readonly type: "connectionRefused"; readonly reason: string }
  /** The session that the effect `save` asked to store is stored. */
  | { readonly type: "saved" }
  /** The session that the effect `save` asked to store could not be stored. */
  | { readonly type: "saveFailed"; readonly reason: string }
  /** The instant `nextDeadline` has come. */
  | { readonly type: "deadline" }
  /** The client must end, but its session belongs to others too and continues. `reason` is passed to its callers. */
  | { readonly type: "leave"; readonly reason: string }
  /** The application closes the client: end the session and every call in it. */
  | { readonly type: "close" }
  | InternalClientEvents[keyof InternalClientEvents];

/** The events that only hawser's own shell makes. They are properties, because the build cannot leave out a part of a union. */
interface InternalClientEvents {
  /**
   * @internal The handler of a job asks for more time. `settle` gets the milliseconds that are left, or an error. It must not
   * call the session.
   */
  readonly extendJob: {
    readonly type: "extendJob";
    readonly request: WorkRequest;
    readonly extension: Extension;
    readonly settle: (answer: number | Error) => void;
  };
  /**
   * @internal The application wants a keep-alive now. `settle` gets the milliseconds until its answer, or nothing if there is
   * no connection or that ends first. It must not call the session.
   */
  readonly ping: { readonly type: "ping"; readonly settle: (roundTripMs?: number) => void };
  /** @internal The application makes a call of a flow that has no code of its own. */
  readonly flowCall: { readonly type: "flowCall"; readonly call: FlowCall };
  /** @internal The codec has refused a message of the effect `send`, usually because its version lacks something in it. */
  readonly unsent: { readonly type: "unsent"; readonly message: ClientMessage; readonly problem: string };
}

/** An action that a client must perform. Actions are performed in order. */
export type ClientEffect =
  /** Open a connection. An earlier connection was closed before. */
  | { readonly type: "dial"; readonly member: Member }
  /** Close the connection. */
  | { readonly type: "hangUp" }
  /** Send a message over the connection, in the connection's version. */
  | { readonly type: "send"; readonly version: ProtocolVersion; readonly message: ClientMessage }
  /** Open a second connection, send the message over it, and report `asked`. The first connection stays as it is. */
  | {
      readonly type: "ask";
      readonly member: Member;
      readonly version: ProtocolVersion;
      readonly message: ContinueSession;
    }
  /** Close the second connection, and report nothing more of it. */
  | { readonly type: "stopAsking" }
  /**
   * Resolve a call with its result. `firstIndex`: the result is the one stored for the call's idempotency key, and was first
   * produced at this entry.
   */
  | {
      readonly type: "resolve";
      readonly call: Call;
      readonly result: Uint8Array;
      readonly firstIndex?: number;
      /** The call has waited for the watches, so the application must get their answers first. */
      readonly wasHeld?: boolean;
    }
  /** Reject a call. */
  | { readonly type: "reject"; readonly call: Call; readonly error: RequestError | SessionError }
  /**
   * Store the session for another process, then report `saved` or `saveFailed`. Only one save is in progress at a time.
   */
  | { readonly type: "save"; readonly session: SavedSession }
  /**
   * Deliver a server request to the application. `attempt` is 1, or more if the application returned the request
   * before.
   */
  | { readonly type: "deliver"; readonly request: ServerRequest; readonly attempt: number }
  /** Give the application the answer that it has asked for by `nextAnswer`. */
  | { readonly type: "answerWatch"; readonly watchId: WatchId; readonly result: Uint8Array }
  /**
   * Tell the application that the last answer of a watch may be out of date. The application keeps waiting for the next
   * answer.
   */
  | { readonly type: "staleWatch"; readonly watchId: WatchId; readonly staleness: Staleness }
  /** End a watch. There is no error if the application has closed the client. */
  | {
      readonly type: "endWatch";
      readonly watchId: WatchId;
      readonly error: RequestError | SessionError | undefined;
      /** The watch is a subscription, which shows the error and goes on. */
      readonly isKept?: boolean;
    }
  /** Run the handler of a job, and report `jobEnded` with the same `request`. */
  | {
      readonly type: "startWork";
      readonly request: WorkRequest;
      /** The store that the job belongs to, if the server has named it. */
      readonly storeId?: string | undefined;
      /** @internal For a gateway: the newest entry that it has seen, which tells this history of the store from others. */
      readonly seen?: Position | undefined;
    }
  /** Tell the handler of a job that the job was cancelled, or that the cluster has ended the attempt. `jobEnded` or `stopWork` still follows. */
  | { readonly type: "cancelWork"; readonly request: WorkRequest; readonly error: RequestError }
  /** Tell the handler of a job that its attempt is over. */
  | { readonly type: "stopWork"; readonly request: WorkRequest; readonly error: RequestError | SessionError }
  /** The service was upgraded past the client's version of the schema, or rolled back to it. */
  | { readonly type: "outdated"; readonly isOutdated: boolean }
  /** Report a change of the connection or the session. */
  | { readonly type: "report"; readonly status: ClientStatus };

/** Why a watch gets no answers for now. */
export interface Staleness {
  /** `disconnected`: the client has no connection to a leader. `postponed`: the leader is overloaded, or migrates a table. */
  readonly cause: "disconnected" | "postponed";
  /** The cause, as a text for people. */
  readonly reason: string;
}

/** A change in the life of a client's connection and session. */
export type ClientStatus =
  /** The client asks a member for a session. */
  | { readonly type: "connecting"; readonly memberId: MemberId; readonly address: string }
  /**
   * The client has its session. `continued`: the session is an earlier one on a new connection. `sessionTimeoutMs`: how
   * long the session survives after the last contact, if the server reports it.
   */
  | {
      readonly type: "connected";
      readonly sessionId: SessionId;
      readonly memberId: MemberId;
      readonly continued: boolean;
      readonly protocolVersion: ProtocolVersion;
      readonly sessionTimeoutMs?: number;
    }
  /** The cluster reported its members. From now on the client tries only these members. */
  | { readonly type: "members"; readonly members: readonly Member[] }
  /**
   * The client has no connection. The session continues, and the next attempt comes after `retryInMs`. If `retryInMs`
   * is missing, the client is `idle`, and only `connect` starts the next attempt.
   */
  | { readonly type: "disconnected"; readonly reason: string; readonly retryInMs?: number }
  /**
   * The client now skips a member (`open`), makes one test attempt at it (`half-open`), or uses it normally again
   * (`closed`).
   */
  | {
      readonly type: "circuit";
      readonly memberId: MemberId;
      readonly address: string;
      readonly state: CircuitState;
    }
  /** The cluster reported which member leads. */
  | { readonly type: "leaderChanged"; readonly leader: MemberId | undefined }
  /**
   * A server request that the application took some time ago is not acknowledged, and neither are the `laterCount`
   * requests after it. Once `limits.serverRequestsInFlightMax` requests, or many bytes, are unacknowledged, the cluster
   * sends no more until this one is acknowledged.
   */
  | { readonly type: "serverRequestsHeldUp"; readonly requestId: RequestId; readonly laterCount: number }
  /** The leader has refused a watch for now, so its last answer may be out of date. The client retries the watch. */
  | { readonly type: "watchesPostponed" }
  /** Every watch that was postponed has got an answer, or has ended. */
  | { readonly type: "watchesResumed" }
  /** The session is stored, so another process can continue it. */
  | { readonly type: "sessionSaved" }
  /**
   * The session could not be stored. The client will try again. Commands whose ids are not reserved wait until then.
   */
  | { readonly type: "sessionNotSaved"; readonly reason: string }
  /**
   * The cluster ended this session, and the client begins a new one because of `renewSession`. Commands that the cluster
   * may have applied have failed, and all commands if the service has released the session's state. The other calls wait for the new session.
   */
  | { readonly type: "sessionRenewing"; readonly sessionId: SessionId }
  /** The cluster ended the session. All calls fail, and the client has ended. */
  | { readonly type: "sessionExpired"; readonly error: SessionError }
  /** The cluster refused the session, or the client cannot use it. The client has ended. */
  | { readonly type: "sessionRejected"; readonly error: SessionError }
  /** The client was closed: by the application, or else for this `reason`. */
  | { readonly type: "closed"; readonly reason?: string };

/**
 * Whether the client has ended with this status. Other statuses may come before it in the same step, after the client's
 * state is already `over`.
 */
export function isLastStatus({ type }: ClientStatus): boolean {
  return type === "sessionExpired" || type === "sessionRejected" || type === "closed";
}
