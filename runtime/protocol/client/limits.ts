/** Limits of a client's session. */
export class ClientSessionLimits {
  /** Number of a client's commands and queries without an answer. Further ones fail with `ERR_OVERLOADED`. */
  readonly requestsInFlightMax: number = 10_000;
  /**
   * Bytes of the payloads of a client's calls without an answer. Further ones fail too. This is half of what may wait
   * on a connection, so that everything can be sent again on a new one.
   */
  readonly requestBytesInFlightMax: number = 8 * MiB;
  /**
   * Number of server requests in a client that wait for the application. Further ones stay on the server and are sent
   * again.
   */
  readonly serverRequestsBufferedMax: number = 1_000;
  /**
   * Shortest time between two scans for a client's calls that are due. This bounds the cost of many different
   * deadlines.
   */
  readonly callScanMs: number = 10;
  /**
   * Number of answers that a server may send to a watch before its reader asks for another. Beyond that the server
   * skips answers.
   */
  readonly watchCredit: number = 8;
  /** Age above which a watch without credit asks for a fresh answer, instead of yielding the one that it has kept. */
  readonly watchAnswerFreshMs: number = 50;
  /**
   * @internal Longest time between the keep-alives of a client with watches, unless it sets `keepAliveIntervalMs`.
   * Keep-alives detect a server that has gone silent.
   */
  readonly watchKeepAliveMs: number = 5_000;
  /**
   * Timeout of a worker's report of a job's outcome. The worker then sends a new report, as long as the attempt lasts.
   */
  readonly workReportTimeoutMs: number = 60_000;

  /** Default of the client's `connectionTimeoutMs`, for one attempt at one member. Deployed peers expect 5 s. */
  readonly connectionTimeoutMs: number = 5_000;
  /**
   * How long a server may be silent while a call waits, before the client sends a keep-alive. After 1.5 times as long
   * the client asks other members who leads. A healthy server answers much sooner, and an election takes longer.
   */
  readonly probeAfterMs: number = 1_000;
  /**
   * The slowest link that a client assumes. It gives a waiting payload the time to cross such a link before it suspects
   * a dead connection.
   */
  readonly slowLinkBytesPerSecond: number = 16 * KiB;
  /** How long `close` waits for the server to confirm that the session is closed. */
  readonly closeTimeoutMs: number = 2_000;
  /** First delay between attempts to connect. */
  readonly backoffMinMs: number = 100;
  /** Longest delay between rounds of attempts while no member answers. */
  readonly backoffMaxMs: number = 30_000;
  /** Longest delay between attempts after a new call. Later delays are no longer than the newest call has waited. */
  readonly callBackoffMaxMs: number = 1_000;
  /** Longest delay between attempts while members answer but none of them leads. An election takes only seconds. */
  readonly electionBackoffMaxMs: number = 2_000;
  /**
   * Number of redirects in a row that a client follows at once. After them it waits before each attempt, so that a
   * redirect loop does not keep it busy.
   */
  readonly redirectsMax: number = 5;
  /** Number of failed attempts in a row after which a client skips a member. A restart alone may cause two. */
  readonly circuitFailuresMax: number = 3;
  /** Shortest time for which a failing member is skipped, even if it refused connections at once. */
  readonly circuitOpenMinMs: number = 500;
  /** Longest time for which a failing member is skipped: two attempts that wait for `connectionTimeoutMs`. */
  readonly circuitOpenMaxMs: number = 10_000;

  /**
   * Number of request ids that a client reserves at once when it saves its session. A restart skips those that remain.
   * The next ids are reserved when half of them are left. At 50,000 commands a second this gives the disk 100 ms to
   * store a token.
   */
  readonly requestIdsReserved: number = 10_000;
  /** Time after which a failed attempt to store a token is repeated. */
  readonly saveRetryMs: number = 1_000;
}

const KiB = 1024;
const MiB = 1024 * KiB;

export const limits: ClientSessionLimits = new ClientSessionLimits();
