import type { RejectionReason } from "../../../generated/protocol/messages.ts";

/** How the server handled a command. */
export type RequestOutcome =
  | "applied"
  | "repeated"
  | "under_way"
  | "refused"
  | "evicted"
  | "overloaded"
  | "unavailable"
  | "in_doubt"
  | "not_leader"
  | "no_session";

/** How the server handled a query. */
export type QueryOutcome = "answered" | "refused" | "overloaded" | "unavailable" | "not_leader" | "no_session";

/** Counts what a server has done. The counters only grow, and each costs only an addition until someone reads it. */
export class ServerTally {
  readonly requests: Record<RequestOutcome, number> = {
    applied: 0,
    repeated: 0,
    under_way: 0,
    refused: 0,
    evicted: 0,
    overloaded: 0,
    unavailable: 0,
    in_doubt: 0,
    not_leader: 0,
    no_session: 0,
  };
  readonly queries: Record<QueryOutcome, number> = {
    answered: 0,
    refused: 0,
    overloaded: 0,
    unavailable: 0,
    not_leader: 0,
    no_session: 0,
  };
  /** Refused handshakes by their actual reason. Version 1 may have sent another reason to the client. */
  readonly rejected: Record<RejectionReason, number> = {
    NotLeader: 0,
    SessionExpired: 0,
    InvalidCapabilities: 0,
    Other: 0,
    UnsupportedVersion: 0,
    Overloaded: 0,
    ClusterUnavailable: 0,
    Unauthorized: 0,
  };
  /** Ended job attempts that this member has seen as the leader. After `retried` another attempt follows. */
  readonly attempts: Record<"done" | "retried" | "failed", number> = { done: 0, retried: 0, failed: 0 };
  /** Number of entries that the leader has asked for because a deadline had come. */
  wakes = 0;
  /** Number of times that a watched query has run. */
  watchRuns = 0;
  /** Number of results that were sent to watches. */
  watchAnswers = 0;
  /** Number of watches that were refused, or ended by an error. */
  watchErrors = 0;
  /** Number of connections that the server closed. */
  drops = 0;
  /** Number of times that a server request was sent, including repetitions. */
  serverRequestsSent = 0;
  /** Number of times that this leader sent a server request again. */
  serverRequestsRedelivered = 0;
}
