import type { CollectedName, HistogramName } from "../../shared/telemetry/metrics.ts";

/** The id of one line in a chart. */
export type SeriesId =
  | "commandsApplied"
  | "commandsRepeated"
  | "queriesAnswered"
  | "requestsFailed"
  | "proposalP50"
  | "proposalP99"
  | "commitP99"
  | "applyP50"
  | "applyP99"
  | "barrierP50"
  | "barrierP99"
  | "sessionsConnected"
  | "sessionsDetached"
  | "sessionsEnding"
  | "sessionsCreated"
  | "sessionsContinued"
  | "sessionsEnded"
  | "handshakesRejected"
  | "logLag"
  | "commandsPending"
  | "queriesPending"
  | "serverRequestsPending"
  | "serverRequestsSent"
  | "serverRequestsRedelivered"
  | "eventLoopP50"
  | "eventLoopP99"
  | "eventLoopMax"
  | "sendQueueBytes"
  | "connectionsReady"
  | "connectionsHandshaking"
  | "connectionsThrottled"
  | "bytesReceived"
  | "bytesSent"
  | "overloads"
  | "rateLimits"
  | "unauthorized"
  | "refusedByService"
  | "malformedFrames"
  | "protocolViolations"
  | "stateMachineFaults"
  | "snapshotsFailed"
  | "workDelayed"
  | "workWaiting"
  | "workRunning"
  | "attemptsDone"
  | "attemptsRetried"
  | "attemptsFailed"
  | "timers"
  | "keys"
  | "watches"
  | "deadlinesOverdue"
  | "watchRuns"
  | "watchResults"
  | "watchErrors"
  | "timerBytes"
  | "keyBytes"
  | "watchBytes";

/** The source of a line's values. */
export type SeriesSource =
  /** The increase per second of counters, for some or all values of an attribute. */
  | { readonly kind: "rate"; readonly of: readonly CounterChoice[] }
  /** The present value of a gauge. */
  | { readonly kind: "gauge"; readonly of: CounterChoice }
  /** A quantile, in seconds, of the durations that were recorded since the previous sample. */
  | { readonly kind: "quantile"; readonly of: HistogramName; readonly quantile: number };

/** The series of a metric, for some or all values of its attribute. */
export interface CounterChoice {
  readonly name: CollectedName;
  readonly values?: readonly string[];
}

/** Every line of every chart, in the order of the values in a sample. */
export const series: Readonly<Record<SeriesId, SeriesSource>> = {
  commandsApplied: rate({ name: "hawser.server.requests", values: ["applied"] }),
  commandsRepeated: rate({ name: "hawser.server.requests", values: ["repeated", "under_way"] }),
  queriesAnswered: rate({ name: "hawser.server.queries", values: ["answered"] }),
  requestsFailed: rate(
    {
      name: "hawser.server.requests",
      values: ["evicted", "overloaded", "unavailable", "in_doubt", "not_leader", "no_session"],
    },
    {
      name: "hawser.server.queries",
      values: ["overloaded", "unavailable", "not_leader", "no_session"],
    },
  ),
  proposalP50: quantile("hawser.server.proposal.duration", 0.5),
  proposalP99: quantile("hawser.server.proposal.duration", 0.99),
  commitP99: quantile("hawser.server.commit.duration", 0.99),
  applyP50: quantile("hawser.server.apply.duration", 0.5),
  applyP99: quantile("hawser.server.apply.duration", 0.99),
  barrierP50: quantile("hawser.server.read_barrier.duration", 0.5),
  barrierP99: quantile("hawser.server.read_barrier.duration", 0.99),
  sessionsConnected: gauge("hawser.server.sessions", "connected"),
  sessionsDetached: gauge("hawser.server.sessions", "detached"),
  sessionsEnding: gauge("hawser.server.sessions", "ending"),
  sessionsCreated: rate({ name: "hawser.server.sessions.created" }),
  sessionsContinued: rate({ name: "hawser.server.sessions.continued" }),
  sessionsEnded: rate({ name: "hawser.server.sessions.ended" }),
  handshakesRejected: rate({ name: "hawser.server.handshakes.rejected" }),
  logLag: gauge("hawser.server.log.lag"),
  commandsPending: gauge("hawser.server.requests.pending"),
  queriesPending: gauge("hawser.server.queries.pending"),
  serverRequestsPending: gauge("hawser.server.server_requests.pending"),
  serverRequestsSent: rate({ name: "hawser.server.server_requests.sent" }),
  serverRequestsRedelivered: rate({ name: "hawser.server.server_requests.redelivered" }),
  eventLoopP50: gauge("hawser.process.event_loop.delay", "p50"),
  eventLoopP99: gauge("hawser.process.event_loop.delay", "p99"),
  eventLoopMax: gauge("hawser.process.event_loop.delay", "max"),
  sendQueueBytes: gauge("hawser.server.send_queue.size"),
  connectionsReady: gauge("hawser.server.connections", "ready"),
  connectionsHandshaking: gauge("hawser.server.connections", "handshaking"),
  connectionsThrottled: gauge("hawser.server.send_queue.throttled"),
  bytesReceived: rate({ name: "hawser.server.io", values: ["received"] }),
  bytesSent: rate({ name: "hawser.server.io", values: ["sent"] }),
  overloads: rate({ name: "hawser.server.overloads" }),
  rateLimits: rate({ name: "hawser.server.rate_limits" }),
  unauthorized: rate({ name: "hawser.server.authorizations.refused" }),
  refusedByService: rate(
    { name: "hawser.server.requests", values: ["refused"] },
    { name: "hawser.server.queries", values: ["refused"] },
  ),
  malformedFrames: rate({ name: "hawser.server.faults", values: ["malformed_frame"] }),
  protocolViolations: rate({ name: "hawser.server.faults", values: ["protocol_violation"] }),
  stateMachineFaults: rate({ name: "hawser.server.faults", values: ["state_machine"] }),
  snapshotsFailed: rate({ name: "hawser.server.faults", values: ["snapshot"] }),
  workDelayed: gauge("hawser.server.work", "delayed"),
  workWaiting: gauge("hawser.server.work", "waiting"),
  workRunning: gauge("hawser.server.work", "running"),
  attemptsDone: rate({ name: "hawser.server.work.attempts", values: ["done"] }),
  attemptsRetried: rate({ name: "hawser.server.work.attempts", values: ["retried"] }),
  attemptsFailed: rate({ name: "hawser.server.work.attempts", values: ["failed"] }),
  timers: gauge("hawser.server.timers"),
  keys: gauge("hawser.server.idempotency_keys"),
  watches: gauge("hawser.server.watches"),
  deadlinesOverdue: gauge("hawser.server.deadlines.overdue"),
  watchRuns: rate({ name: "hawser.server.watches.runs" }),
  watchResults: rate({ name: "hawser.server.watches.answers", values: ["result"] }),
  watchErrors: rate({ name: "hawser.server.watches.answers", values: ["error"] }),
  timerBytes: gauge("hawser.server.memory.size", "timers"),
  keyBytes: gauge("hawser.server.memory.size", "idempotency_keys"),
  watchBytes: gauge("hawser.server.memory.size", "watches"),
};

/** The ids of all lines. */
export const seriesIds: readonly SeriesId[] = Object.keys(series) as SeriesId[];

function rate(...of: readonly CounterChoice[]): SeriesSource {
  return { kind: "rate", of };
}

function gauge(name: CollectedName, value?: string): SeriesSource {
  return { kind: "gauge", of: value === undefined ? { name } : { name, values: [value] } };
}

function quantile(of: HistogramName, fraction: number): SeriesSource {
  return { kind: "quantile", of, quantile: fraction };
}
