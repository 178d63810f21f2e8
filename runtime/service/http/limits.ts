/** Limits of the HTTP API. A caller is a user or its group, or an address if the API has no users. */
export class HttpLimits {
  /**
   * Greatest length of a request's body. JSON has two characters for each byte of the longest payload, plus the field
   * names.
   */
  readonly httpBodyBytesMax: number = 4 * MiB;
  /** Bytes of the bodies of all requests that are in progress. */
  readonly httpBodiesBytesMax: number = 256 * MiB;
  /**
   * Bytes of the bodies of one caller's requests that are in progress, so that one caller cannot use all of
   * `httpBodiesBytesMax`.
   */
  readonly httpCallerBodiesBytesMax: number = 64 * MiB;
  /**
   * @internal Bytes of all answers that are expected or not sent yet. One caller can use at most half of what the
   * others leave free.
   */
  readonly httpAnswersBytesMax: number = 256 * MiB;
  /** @internal Bytes of one caller's answers that are expected or not sent yet. Its further requests wait. */
  readonly httpCallerAnswersBytesMax: number = 64 * MiB;
  /**
   * @internal Factor by which answers that cannot wait may exceed the two limits above. All queries that a caller can
   * run at once then fit, even with answers of the greatest length.
   */
  readonly httpAnswersExcessFactor: number = 4;
  /**
   * @internal Bytes that a request reserves if its route has had no answer yet. A query always reserves at least this, because
   * its caller chooses the length. One caller can then run 256 queries at once.
   */
  readonly httpUnknownAnswerBytes: number = 256 * KiB;
  /** @internal Bytes that each unsent answer counts beyond its length, so that the objects of short ones cannot fill the heap. */
  readonly httpAnswerOverheadBytes: number = 16 * KiB;
  /**
   * Number of requests that may wait behind another on one connection of a program's own server. A further one closes the
   * connection. hawser's own listeners read one request at a time, and need no such limit.
   */
  readonly httpPipelinedRequestsMax: number = 16;
  /**
   * @internal How long a connection or stream may accept no part of an answer before it is closed. Linux accepts more
   * only when a third of its send buffer has drained, which can be 1.4 MB. A caller that reads 3 KiB a second needs
   * eight minutes for that.
   */
  readonly httpSendTimeoutMs: number = 600_000;
  /** @internal If the check of a caller's access is this old, it is repeated before the request takes effect. */
  readonly httpRecheckMs: number = 1_000;
  /** @internal Total characters of the idempotency keys that a member remembers from partly refused batches. */
  readonly httpRepeatedKeysLengthMax: number = 4 * MiB;
  /** Bytes of one caller's messages that wait for the cluster. All callers of a member share `requestBytesInFlightMax`. */
  readonly httpCallerMessagesBytesMax: number = 4 * MiB;
  /** Number of requests that wait for their answers, including the long polls of workers. */
  readonly httpRequestsMax: number = 20_000;
  /** Number of one caller's requests that wait for their answers. */
  readonly httpCallerRequestsMax: number = 4_000;
  /** Number of open watches. */
  readonly httpWatchesMax: number = 20_000;
  /** Number of one caller's open watches. */
  readonly httpCallerWatchesMax: number = 2_000;
  /** Default of `requestsPerSecond`, the rate of one caller. Ten seconds' worth of requests may come at once. */
  readonly httpRequestsPerSecond: number = 10_000;
  /** Rate of requests with a wrong token from one address. Ten seconds' worth of them may come at once. */
  readonly httpWrongTokensPerSecond: number = 100;
  /** @internal Rate at which one caller gets the status 429 without a pause. Ten seconds' worth of them may come at once. */
  readonly httpRefusalsPerSecond: number = 20;
  /**
   * @internal The mean pause before each 429 beyond `httpRefusalsPerSecond`. It keeps a caller who ignores `Retry-After` to ten
   * requests a second on a connection.
   */
  readonly httpRefusalPauseMs: number = 100;
  /**
   * @internal Number of recent valid tokens that still pass from an address beyond `httpWrongTokensPerSecond`. The hash of each
   * takes 100 bytes.
   */
  readonly httpValidTokensMax: number = 131_072;
  /**
   * How long a request waits for the cluster's answer. This is longer than a change of leader, but shorter than callers
   * usually wait.
   */
  readonly httpCallTimeoutMs: number = 10_000;
  /**
   * After this time without a leader, a request waits only a tenth of this time, and stale watches end, so that callers can
   * ask another member.
   */
  readonly httpLeaderWaitMs: number = 5_000;
  /**
   * How long a worker's poll waits for a job, unless it asks for another time. Java clients often give up after 10 s.
   */
  readonly httpPollMs: number = 8_000;
  /** Longest time that a worker's poll may ask for. */
  readonly httpPollMaxMs: number = 300_000;
  /** Number of the commands, jobs or reports of one batch. Each counts as a request against the other limits too. */
  readonly httpBatchItemsMax: number = 256;
  /**
   * How long a reserved job waits for its worker to begin it, before it goes to another worker. A job waits at most
   * half of its own time limit.
   */
  readonly httpReservationMs: number = 5_000;
  /**
   * @internal Number of started jobs of one type that a member remembers, for workers that repeat their request. Each
   * takes 150 bytes.
   */
  readonly httpBegunJobsMax: number = 65_536;
  /** Time after which a silent watch sends a comment, so that proxies and clients keep it open. */
  readonly httpHeartbeatMs: number = 8_000;
  /** @internal Time limit for one of the program's routes to return its `Response`. Proxies usually give up after this time. */
  readonly httpRouteTimeoutMs: number = 60_000;
  /** Time limit for receiving a request with its body. */
  readonly httpReceiveTimeoutMs: number = 60_000;
  /** How long a connection without a request is kept. Load balancers keep theirs for 60 s, and must be the first to close. */
  readonly httpKeepAliveMs: number = 75_000;
  /**
   * Number of open requests on one HTTP/2 connection. It is above the limits for one caller, so a caller reaches those
   * first and gets an HTTP status.
   */
  readonly httpConnectionStreamsMax: number = 8_000;
  /**
   * Number of open requests on all HTTP/2 connections. One connection is granted no more streams than are still free,
   * but always at least one.
   */
  readonly httpStreamsMax: number = 100_000;
  /**
   * Queued bytes above which an HTTP/2 connection accepts no new request. Node's default of 10 MB holds only ten long
   * answers.
   */
  readonly httpConnectionBytesMax: number = 128 * MiB;
  /** How long a stopping server waits for the answers that are in progress. */
  readonly httpStopTimeoutMs: number = 3_000;
}

const KiB = 1024;
const MiB = 1024 * KiB;

export const limits: HttpLimits = new HttpLimits();
