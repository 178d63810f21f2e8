/** Limits of the leader's local state and its handling of clients. The log has its own limits. */
export class ServerEndpointLimits {
  /** Number of sessions in one cluster. Each costs less than 1 KB, plus its stored answers and server requests. */
  readonly sessionsMax: number = 100_000;
  /**
   * Number of expired sessions whose end is proposed but not yet committed. Others wait. This is as many as one log
   * entry holds, so that no command waits behind thousands of expired sessions.
   */
  readonly expiriesInFlightMax: number = 1_024;
  /** Number of server requests that were sent to a client and not acknowledged. Others wait for acknowledgements. */
  readonly serverRequestsInFlightMax: number = 256;
  /**
   * Bytes of the payloads of a client's unacknowledged server requests. A longer one is sent alone. This is well below
   * the bytes that may wait on a connection.
   */
  readonly serverRequestBytesInFlightMax: number = 4 * MiB;
  /**
   * Number of a session's commands between proposal and application. Further ones are refused (in version 1: dropped),
   * and the client sends them again.
   */
  readonly sessionProposalsMax: number = 10_000;
  /**
   * Number of queries of all sessions that wait for a read barrier. Further ones are refused (in version 1: dropped),
   * and the client sends them again.
   */
  readonly queriesPendingMax: number = 100_000;
  /**
   * Greatest number of commands of one session in one log record. The commands of one frame fit. Larger records would
   * gain nothing, and would let a session delay the others for longer.
   */
  readonly runCommandsMax: number = 256;
  /**
   * Bytes of the payloads in one log record. More would let a session delay the others. A longer command gets its own
   * record.
   */
  readonly runBytesMax: number = 64 * KiB;

  /**
   * An answer of at least this length is not resent while it is still in transit. A shorter one is quick to send even
   * on a slow link.
   */
  readonly longAnswerBytesMin: number = 4 * KiB;
  /**
   * Number of a connection's long answers that are remembered, so that they are not sent twice. This many fill its
   * queue.
   */
  readonly longAnswersMax: number = 2_048;
  /**
   * @internal Bytes of results that one read barrier answers. Further long results wait for the next barrier, because
   * this many bytes fill a connection's queue.
   */
  readonly barrierAnswerBytesMax: number = 16 * MiB;
  /** The longest pause before a server checks again whether a slow connection can take more answers or jobs. */
  readonly linkPauseMaxMs: number = 100;

  /** Number of watches of one session, unless it is a gateway. A page with a watch for each row of a long table fits. */
  readonly sessionWatchesMax: number = 4_096;
  /**
   * Memory of all watches: 512 bytes each, and each different query and result once. This is enough for 400,000 watches
   * of one query. Beyond this limit new watches, and those whose result has grown, are refused and their clients try
   * again.
   */
  readonly watchBytesMax: number = 256 * MiB;
  /** Number of calls of `dependOn` in one run of a watched query. With more, the query runs again after every change. */
  readonly watchDependenciesMax: number = 4_096;
  /** @internal How often a watched query runs again if it has read the clock. Loggers read it, so this is not short. */
  readonly watchTimeIntervalMs: number = 5_000;
  /**
   * Bytes of results after which a server checks whether a watcher's connection has a backlog. Short answers skip the
   * check, so it does not slow them down.
   */
  readonly watchUncheckedBytesMax: number = 16 * KiB;
  /**
   * @internal Number of queries that the first phase of a watch group's round runs before it continues in a later tick.
   */
  readonly watchRoundRunsPerTurn: number = 16;
  /**
   * @internal Bytes of results in the last phase of a watch group's round: half of what a connection may queue. Further
   * watches are postponed.
   */
  readonly watchRoundBytesMax: number = 8 * MiB;
  /** Number of watches that are served between two readings of the clock. */
  readonly watchesPerTurn: number = 32;
  /**
   * Bytes of results after which a time slice for watches ends, so that a full connection is noticed before it
   * overflows.
   */
  readonly watchBytesPerTurn: number = 256 * KiB;

  /** How often an idle member reads its wall clock. A timer is this late at most if the service's time jumps. */
  readonly deadlineLookMs: number = 1_000;
  /** The largest jump of a wall clock that the service's time follows. Clocks that use NTP differ by far less. */
  readonly clockStepMaxMs: number = 10_000;
  /**
   * The largest gap between the service's time and the leader's clock that closes by itself, at a tenth of a second per
   * second. This takes less than a day. A larger gap needs `hawser clock --set`.
   */
  readonly clockCatchUpMaxMs: number = 7_200_000;
  /**
   * The longest downtime that a starting server accepts as real: five years. After a longer one, the service's time
   * continues from the newest entry.
   */
  readonly clockStopMaxMs: number = 1_826 * 86_400_000;
  /**
   * The shortest grace period that a job's timeout gets after an outage, for a worker of protocol 3 or older.
   */
  readonly workGraceMinMs: number = 5_000;
  /**
   * The longest grace period that a job's timeout gets after a long outage, for its worker to reconnect. This is longer
   * than a client's `backoffMaxMs`.
   */
  readonly workGraceMaxMs: number = 35_000;
  /** Default of the server's `idempotencyKeptMs`: a day, which covers the retries of most callers. */
  readonly idempotencyKeptMs: number = 86_400_000;
  /** @internal Characters that the idempotency key of an anonymous caller needs, if the service has rules. They hold 128 bits in Base64. */
  readonly anonymousKeyLengthMin: number = 22;

  /**
   * @internal Number of idempotency keys that a leader scans to predict when a caller's quota allows another key. If
   * more must expire first, the leader names the expiry of the last scanned key, and a later time when the caller
   * retries.
   */
  readonly keysForecastMax: number = 32_768;

  /** How long a client should wait after a server could not take a request. */
  readonly retryAfterMs: number = 500;
  /**
   * The longest waiting time that a server asks for. A client that returns and still exceeds its rate gets another
   * waiting time.
   */
  readonly retryAfterMaxMs: number = 60_000;
  /**
   * How long the application may take to decide about a handshake. This is shorter than the client waits for the
   * answer.
   */
  readonly authorizationTimeoutMs: number = 4_000;
  /**
   * @internal How long the session of a worker whose token was revoked waits for it to return with another. Then other
   * workers get its jobs.
   */
  readonly dismissedWorkerLeaseMs: number = 4_000;
  /**
   * Number of handshakes that wait for a decision; further ones are refused. All clients may connect again at once and
   * fit.
   */
  readonly authorizationsPendingMax: number = 32_768;
  /**
   * Number of messages of version 1 that wait for a leader, one for each connection. Further clients get no answer and
   * ask again later.
   */
  readonly messagesHeldMax: number = 32_768;
  /** How long a client of version 1 waits while no leader is known, before it is directed to another member. */
  readonly messageHeldMs: number = 1_000;

  /**
   * Default of `admission.perClient.connectionsPerSecond`. This is a tenth of the connections that a server can accept,
   * so a client that does nothing but connect leaves capacity for others.
   */
  readonly connectionsPerSecond: number = 2_000;
  /** Default of `admission.perClient.sessionsPerSecond`. The reason is that of `connectionsPerSecond`. */
  readonly sessionsPerSecond: number = 2_000;
  /**
   * Burst size: how many seconds' worth of connections and sessions may arrive at once after a pause. With the rates
   * above this gives `sessionsMax`: every client of the cluster may be behind one address, and after a restart all of
   * them return together. Requests and bytes have no default rate. `sessionProposalsMax` and the transport's fair
   * reading of connections keep one client from starving the others, and only the operator knows which rate is too much
   * for a service.
   */
  readonly admissionBurstSeconds: number = 50;
  /**
   * Number of clients without a connection whose use of their rates is remembered. Each costs less than 1 KB. A client
   * with more addresses than this escapes the rates for each client, and only the total rates limit it.
   */
  readonly idleAccountsMax: number = 32_768;
}

const KiB = 1024;
const MiB = 1024 * KiB;

export const limits: ServerEndpointLimits = new ServerEndpointLimits();
