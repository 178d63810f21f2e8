/**
 * The metrics of clients. Values of all clients in one process that share a telemetry are summed, because an attribute
 * for each client would have as many values as there are clients.
 */
export const clientMetrics = {
  "hawser.client.sessions": {
    kind: "updowncounter",
    unit: "{session}",
    description: "Clients that have not ended, by the state of their connection.",
    attributes: { state: ["idle", "connecting", "connected", "waiting", "closing"] },
  },
  "hawser.client.sessions.ended": {
    kind: "counter",
    unit: "{session}",
    description: "Clients that have ended: closed by the application, expired, or refused by the cluster.",
    attributes: { reason: ["closed", "expired", "rejected"] },
  },
  "hawser.client.connection.attempts": {
    kind: "counter",
    unit: "{attempt}",
    description: "Attempts to get the session from a member.",
    attributes: {},
  },
  "hawser.client.connections": {
    kind: "counter",
    unit: "{connection}",
    description: "Successful attempts, which created a new session or continued an earlier one.",
    attributes: { session: ["created", "continued"] },
  },
  "hawser.client.disconnections": {
    kind: "counter",
    unit: "{connection}",
    description: "Lost connections and failed attempts to connect.",
    attributes: {},
  },
  "hawser.client.redirects": {
    kind: "counter",
    unit: "{redirect}",
    description: "Answers that another member leads, or that no member leads.",
    attributes: {},
  },
  "hawser.client.circuits": {
    kind: "updowncounter",
    unit: "{member}",
    description: "Members by the state of their circuit breaker: used normally, skipped, or tried once.",
    attributes: { state: ["closed", "open", "half-open"] },
  },
  "hawser.client.calls": {
    kind: "counter",
    unit: "{call}",
    description:
      "Settled commands and queries, by their outcome: ok, or the code of the error. A reused key and a missing feature count as ERR_INVALID_REQUEST, a full quota of idempotency keys as ERR_OVERLOADED.",
    attributes: {
      kind: ["command", "query"],
      outcome: [
        "ok",
        "ERR_ABORTED",
        "ERR_CLOSED",
        "ERR_DISCONNECTED",
        "ERR_FORBIDDEN",
        "ERR_INVALID_REQUEST",
        "ERR_INVALID_RESULT",
        "ERR_OVERLOADED",
        "ERR_PAYLOAD_TOO_LARGE",
        "ERR_RESPONSE_EVICTED",
        "ERR_TIMEOUT",
        "ERR_CONNECT_TIMEOUT",
        "ERR_SESSION_EXPIRED",
        "ERR_SESSION_REJECTED",
        "ERR_UNAUTHORIZED",
      ],
    },
  },
  "hawser.client.calls.pending": {
    kind: "updowncounter",
    unit: "{call}",
    description: "Commands and queries without an answer.",
    attributes: {},
  },
  "hawser.client.calls.resent": {
    kind: "counter",
    unit: "{call}",
    description:
      "Repeated sends of commands and queries: on a new connection, without an answer, or at the server's request.",
    attributes: {},
  },
  "hawser.client.call.duration": {
    kind: "histogram",
    unit: "s",
    description: "Time from a call to its answer.",
    attributes: { kind: ["command", "query"], outcome: ["ok", "error"] },
  },
  "hawser.client.keep_alive.duration": {
    kind: "histogram",
    unit: "s",
    description: "Time from a keep-alive to its answer.",
    attributes: {},
  },
  "hawser.client.server_requests": {
    kind: "counter",
    unit: "{request}",
    description: "Server requests that arrived. Repetitions are not counted.",
    attributes: {},
  },
  "hawser.client.frames": {
    kind: "counter",
    unit: "{frame}",
    description: "Frames between these clients and their servers.",
    attributes: { direction: ["received", "sent"] },
  },
  "hawser.client.io": {
    kind: "counter",
    unit: "By",
    description: "Bytes of those frames, without the transport's own headers.",
    attributes: { direction: ["received", "sent"] },
  },
  "hawser.client.send_queue.size": {
    kind: "updowncounter",
    unit: "By",
    description: "Bytes that wait to be sent, on all connections together.",
    attributes: {},
  },
} as const;
