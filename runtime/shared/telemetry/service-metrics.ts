/**
 * The metrics of a server's tables, handlers, timers, jobs, idempotency keys and watches. They have the attribute
 * `member` too.
 */
export const serviceMetrics = {
  "hawser.server.handlers.calls": {
    kind: "counter",
    unit: "{call}",
    description:
      "Calls of each command and query of a service. Every member applies each command, also again at its start; a query runs on one member, also for watches. refused: the handler returned a refusal of its flow.",
    attributes: {
      kind: ["command", "query"],
      message: [] as readonly string[],
      outcome: ["answered", "refused", "threw"],
    },
  },
  "hawser.server.handlers.time": {
    kind: "counter",
    unit: "s",
    description:
      "The time that those calls took, without any waiting. Its rate is the fraction of the server's thread that they use; divided by the rate of handlers.calls it is the mean time of a call.",
    attributes: { kind: ["command", "query"], message: [] as readonly string[] },
  },
  "hawser.server.rules.refusals": {
    kind: "counter",
    unit: "{refusal}",
    description:
      "Calls, handshakes and open connections that a service's rules have refused, by the name in allow. caller: the service does not admit the caller at all. claims: they do not fit the schema. Every member counts each command, also again at its start.",
    attributes: { rule: [] as readonly string[] },
  },
  "hawser.server.tables.rows": {
    kind: "gauge",
    unit: "{row}",
    description: "Rows of each table of a service.",
    attributes: { table: [] as readonly string[] },
  },
  "hawser.server.tables.size": {
    kind: "gauge",
    unit: "By",
    description: "Memory of each table of a service, as it counts against memory.limit.",
    attributes: { table: [] as readonly string[] },
  },
  "hawser.server.system_tables.rows": {
    kind: "gauge",
    unit: "{row}",
    description:
      "Rows in the system tables of a service. failed_timers: timers and other events whose handlers throw; failed_jobs: they wait for an operator, or their handler throws; handled_jobs: the latest that the handler failed has dealt with; queued_jobs: behind the first job of their ordered queue; errors: the stored texts of what handlers have thrown.",
    attributes: {
      table: [
        "failed_timers",
        "failed_jobs",
        "handled_jobs",
        "lines",
        "queued_jobs",
        "repeating_timers",
        "zones",
        "errors",
      ],
    },
  },
  "hawser.server.work": {
    kind: "gauge",
    unit: "{piece}",
    description:
      "Unfinished jobs. delayed: before their first or next attempt; waiting: no worker has a free slot for them; running: a worker has them.",
    attributes: { state: ["delayed", "waiting", "running"] },
  },
  "hawser.server.work.attempts": {
    kind: "counter",
    unit: "{attempt}",
    description:
      "Job attempts that ended while this member led. retried: it failed, and another follows; failed: it was the last one.",
    attributes: { outcome: ["done", "retried", "failed"] },
  },
  "hawser.server.work.failed": {
    kind: "gauge",
    unit: "{piece}",
    description: "Jobs whose last attempt has failed, since the store began.",
    attributes: {},
  },
  "hawser.server.timers": {
    kind: "gauge",
    unit: "{timer}",
    description: "Timers that have not fired. For a service, these are the ones that hawser timers lists.",
    attributes: {},
  },
  "hawser.server.deadlines.overdue": {
    kind: "gauge",
    unit: "s",
    description:
      "How long ago the earliest deadline of a timer or a job was due, by the service's time. 0 if none is due.",
    attributes: {},
  },
  "hawser.server.deadlines.wakes": {
    kind: "counter",
    unit: "{entry}",
    description: "Log entries that the leader asked for because a deadline had come. Commands may share them.",
    attributes: {},
  },
  "hawser.server.idempotency_keys": {
    kind: "gauge",
    unit: "{key}",
    description: "Stored idempotency keys. Expired keys are removed when later entries are applied.",
    attributes: {},
  },
  "hawser.server.watches": {
    kind: "updowncounter",
    unit: "{watch}",
    description: "Watches that this leader serves. 0 on a follower.",
    attributes: {},
  },
  "hawser.server.watches.runs": {
    kind: "counter",
    unit: "{query}",
    description: "Runs of watched queries. One run serves all watchers, unless the query reads the session.",
    attributes: {},
  },
  "hawser.server.watches.answers": {
    kind: "counter",
    unit: "{answer}",
    description: "Answers that were sent to watches. An error ends its watch.",
    attributes: { outcome: ["result", "error"] },
  },
  "hawser.server.memory.size": {
    kind: "gauge",
    unit: "By",
    description:
      "Memory of the timers, the stored idempotency keys, the watches, the tables and the failed jobs, as it counts against memory.limit. heap: what the state really takes of Node's heap, with indexes and jobs.",
    attributes: { part: ["timers", "idempotency_keys", "watches", "tables", "failed_jobs", "heap"] },
  },
  "hawser.server.memory.limit": {
    kind: "gauge",
    unit: "By",
    description:
      "The size at which new timers, idempotency keys, watches or rows are refused. failed_jobs: new jobs are refused. heap: 70 % of Node's heap; near it the leader lowers the other limits.",
    attributes: { part: ["timers", "idempotency_keys", "watches", "tables", "failed_jobs", "heap"] },
  },
  "hawser.server.other_handlers.calls": {
    kind: "counter",
    unit: "{call}",
    description:
      "Calls of each other handler, by its path, such as allow.Pay or timers.expire. A handler appears at its first call.",
    attributes: { handler: [] as readonly string[], outcome: ["returned", "threw"] },
  },
  "hawser.server.other_handlers.time": {
    kind: "counter",
    unit: "s",
    description: "The time that those calls took. The time of a handler changed is also part of its command's.",
    attributes: { handler: [] as readonly string[] },
  },
  "hawser.server.handlers.slow_calls": {
    kind: "counter",
    unit: "{call}",
    description: "Calls that took longer than 250 ms, for handlers of all kinds.",
    attributes: { handler: [] as readonly string[] },
  },
  "hawser.server.handlers.rows": {
    kind: "counter",
    unit: "{row}",
    description: "Rows that handlers of all kinds have read and written, as a call's budget counts them.",
    attributes: { handler: [] as readonly string[], access: ["read", "written"] },
  },
} as const;
