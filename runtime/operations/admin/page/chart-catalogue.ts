import type { SeriesId } from "../series.ts";
import type { Unit } from "./format.ts";

/** One chart with its lines and their names. */
export interface ChartSpecification {
  readonly title: string;
  readonly unit: Unit;
  readonly lines: readonly (readonly [SeriesId, string])[];
}

/** Charts under one heading. */
export interface ChartGroup {
  readonly heading: string;
  readonly charts: readonly ChartSpecification[];
}

/** The charts to look at first when something is wrong. */
export const problemCharts: readonly ChartSpecification[] = [
  {
    title: "Faults",
    unit: "perSecond",
    lines: [
      ["stateMachineFaults", "state machine"],
      ["snapshotsFailed", "snapshot"],
      ["malformedFrames", "malformed frame"],
      ["protocolViolations", "protocol violation"],
    ],
  },
  {
    title: "Refused",
    unit: "perSecond",
    lines: [
      ["refusedByService", "by the service"],
      ["overloads", "overloaded"],
      ["rateLimits", "over a rate"],
      ["unauthorized", "unauthorized"],
    ],
  },
  {
    title: "Event-loop delay",
    unit: "seconds",
    lines: [
      ["eventLoopP50", "p50"],
      ["eventLoopP99", "p99"],
      ["eventLoopMax", "longest"],
    ],
  },
];

/** All other charts. */
export const chartGroups: readonly ChartGroup[] = [
  {
    heading: "Load",
    charts: [
      {
        title: "Commands and queries",
        unit: "perSecond",
        lines: [
          ["commandsApplied", "commands applied"],
          ["queriesAnswered", "queries answered"],
          ["commandsRepeated", "repeated"],
          ["requestsFailed", "not served"],
        ],
      },
      {
        title: "Bytes of frames",
        unit: "bytesPerSecond",
        lines: [
          ["bytesReceived", "received"],
          ["bytesSent", "sent"],
        ],
      },
      {
        title: "Requests to clients",
        unit: "perSecond",
        lines: [
          ["serverRequestsSent", "sent"],
          ["serverRequestsRedelivered", "sent again"],
        ],
      },
    ],
  },
  {
    heading: "Latency",
    charts: [
      {
        title: "Propose to commit",
        unit: "seconds",
        lines: [
          ["proposalP50", "p50"],
          ["proposalP99", "p99"],
          ["commitP99", "p99 of the engine"],
        ],
      },
      {
        title: "Apply one entry",
        unit: "seconds",
        lines: [
          ["applyP50", "p50"],
          ["applyP99", "p99"],
        ],
      },
      {
        title: "Read barrier",
        unit: "seconds",
        lines: [
          ["barrierP50", "p50"],
          ["barrierP99", "p99"],
        ],
      },
    ],
  },
  {
    heading: "Jobs and timers",
    charts: [
      {
        title: "Jobs",
        unit: "count",
        lines: [
          ["workWaiting", "waiting"],
          ["workDelayed", "delayed"],
          ["workRunning", "running"],
        ],
      },
      {
        title: "Job attempts",
        unit: "perSecond",
        lines: [
          ["attemptsDone", "done"],
          ["attemptsRetried", "to be retried"],
          ["attemptsFailed", "failed permanently"],
        ],
      },
      {
        title: "Lateness of deadlines",
        unit: "seconds",
        lines: [["deadlinesOverdue", "the earliest"]],
      },
    ],
  },
  {
    heading: "Watches and memory",
    charts: [
      {
        title: "Watched queries",
        unit: "perSecond",
        lines: [
          ["watchResults", "results sent"],
          ["watchRuns", "runs"],
          ["watchErrors", "errors"],
        ],
      },
      {
        title: "Timers, keys and watches",
        unit: "count",
        lines: [
          ["timers", "timers"],
          ["keys", "idempotency keys"],
          ["watches", "watches"],
        ],
      },
      {
        title: "Size by use",
        unit: "bytes",
        lines: [
          ["timerBytes", "timers"],
          ["keyBytes", "idempotency keys"],
          ["watchBytes", "watches"],
        ],
      },
    ],
  },
  {
    heading: "Sessions and connections",
    charts: [
      {
        title: "Sessions",
        unit: "count",
        lines: [
          ["sessionsConnected", "connected"],
          ["sessionsDetached", "detached"],
          ["sessionsEnding", "ending"],
        ],
      },
      {
        title: "Session turnover",
        unit: "perSecond",
        lines: [
          ["sessionsCreated", "created"],
          ["sessionsContinued", "continued"],
          ["sessionsEnded", "ended"],
          ["handshakesRejected", "rejected"],
        ],
      },
      {
        title: "Connections",
        unit: "count",
        lines: [
          ["connectionsReady", "ready"],
          ["connectionsHandshaking", "handshaking"],
          ["connectionsThrottled", "throttled"],
        ],
      },
    ],
  },
  {
    heading: "Back-pressure",
    charts: [
      {
        title: "Waiting for an answer",
        unit: "count",
        lines: [
          ["commandsPending", "commands"],
          ["queriesPending", "queries"],
          ["serverRequestsPending", "requests to clients"],
        ],
      },
      { title: "Waiting to be sent", unit: "bytes", lines: [["sendQueueBytes", "all connections"]] },
      { title: "Committed and not applied", unit: "count", lines: [["logLag", "entries of the log"]] },
    ],
  },
];
