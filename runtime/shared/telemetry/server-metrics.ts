/**
 * The metrics of servers. Every series of a server has the attribute `member`, its `memberId`. The attributes listed
 * here are the additional ones, with all of their values.
 *
 * Histograms hold seconds and are recorded with each event. All other metrics are read when they are collected.
 */
export const serverMetrics = {
  "hawser.server.sessions": {
    kind: "updowncounter",
    unit: "{session}",
    description:
      "Sessions that this leader serves: with a connection, without one, or with an end that is not committed yet. 0 on a follower.",
    attributes: { state: ["connected", "detached", "ending"] },
  },
  "hawser.server.table.sessions": {
    kind: "gauge",
    unit: "{session}",
    description: "Sessions of the cluster, as far as this member has applied the log.",
    attributes: {},
  },
  "hawser.server.sessions.created": {
    kind: "counter",
    unit: "{session}",
    description: "Sessions that were created while this member led.",
    attributes: {},
  },
  "hawser.server.sessions.continued": {
    kind: "counter",
    unit: "{session}",
    description: "Sessions that were continued on another connection.",
    attributes: {},
  },
  "hawser.server.sessions.ended": {
    kind: "counter",
    unit: "{session}",
    description: "Sessions that ended, by the reason in the log. Expired: the client was not heard from in time.",
    attributes: {
      reason: ["ClientShutdown", "Expired", "CommandRefused", "QueryRefused", "WindowExceeded", "TooManyUnread"],
    },
  },
  "hawser.server.handshakes.rejected": {
    kind: "counter",
    unit: "{handshake}",
    description: "Refused handshakes, by the reason. NotLeader directs the client to the leader.",
    attributes: {
      reason: [
        "NotLeader",
        "SessionExpired",
        "InvalidCapabilities",
        "Other",
        "UnsupportedVersion",
        "Overloaded",
        "ClusterUnavailable",
        "Unauthorized",
      ],
    },
  },
  "hawser.server.requests": {
    kind: "counter",
    unit: "{request}",
    description:
      "Commands that arrived, by their outcome. applied: for the first time; repeated: answered from the stored result (a dedup hit); under_way: repeated before its answer; evicted: applied, but its answer is no longer stored; in_doubt: perhaps committed, and its client asks again; refused: by the state machine, or too large.",
    attributes: {
      outcome: [
        "applied",
        "repeated",
        "under_way",
        "refused",
        "evicted",
        "overloaded",
        "unavailable",
        "in_doubt",
        "not_leader",
        "no_session",
      ],
    },
  },
  "hawser.server.requests.pending": {
    kind: "updowncounter",
    unit: "{request}",
    description: "Commands that were proposed and neither applied nor failed.",
    attributes: {},
  },
  "hawser.server.queries": {
    kind: "counter",
    unit: "{query}",
    description: "Queries, by their outcome. unavailable: the read barrier failed.",
    attributes: { outcome: ["answered", "refused", "overloaded", "unavailable", "not_leader", "no_session"] },
  },
  "hawser.server.queries.pending": {
    kind: "updowncounter",
    unit: "{query}",
    description: "Queries that wait for a read barrier.",
    attributes: {},
  },
  "hawser.server.server_requests.pending": {
    kind: "gauge",
    unit: "{request}",
    description:
      "Server requests of all sessions that their clients have not acknowledged, as far as this member has applied the log.",
    attributes: {},
  },
  "hawser.server.server_requests.sent": {
    kind: "counter",
    unit: "{request}",
    description: "Server requests that were sent to clients. Repetitions are counted too.",
    attributes: {},
  },
  "hawser.server.server_requests.redelivered": {
    kind: "counter",
    unit: "{request}",
    description: "Server requests that this leader sent again, without an acknowledgement or after a lost connection.",
    attributes: {},
  },
  "hawser.server.overloads": {
    kind: "counter",
    unit: "{message}",
    description: "Messages that were refused because a limit was reached, by the name of the limit.",
    attributes: {
      limit: [
        "proposalQueueBytesMax",
        "sessionProposalsMax",
        "queriesPendingMax",
        "watchBytesMax",
        "httpRequestsMax",
        "httpWatchesMax",
        "httpBodiesBytesMax",
        "requestsInFlightMax",
        "requestBytesInFlightMax",
        "other",
      ],
    },
  },
  "hawser.server.shares.refused": {
    kind: "counter",
    unit: "{refusal}",
    description:
      "Refusals of callers who have used up their own quota of a limit or a rate, over all transports. Other callers are still served.",
    attributes: {
      limit: [
        "connectionsPerSecond",
        "sessionsPerSecond",
        "requestsPerSecond",
        "bytesPerSecond",
        "connectionsMax",
        "sessionsMax",
        "authorizationsPendingMax",
        "proposalQueueBytesMax",
        "queriesPendingMax",
        "watchBytesMax",
        "idempotencyKeysBytesMax",
        "httpRequestsPerSecond",
        "httpWrongTokensPerSecond",
        "httpRequestsMax",
        "httpWatchesMax",
        "httpBodiesBytesMax",
        "requestsInFlightMax",
        "requestBytesInFlightMax",
        "httpAnswersBytesMax",
        "httpSendTimeoutMs",
        "connectionQueueBytesMax",
        "backlogBytesMax",
      ],
    },
  },
  "hawser.server.authorizations.refused": {
    kind: "counter",
    unit: "{handshake}",
    description:
      "Clients that were refused a session: by the function authorize, because that function made no decision, or because the session belongs to another key.",
    attributes: { reason: ["denied", "undecided", "not_owner"] },
  },
  "hawser.server.rate_limits": {
    kind: "counter",
    unit: "{message}",
    description: "Connections, handshakes and frames that exceeded a rate, of their client or of all clients together.",
    attributes: {
      rate: ["connectionsPerSecond", "sessionsPerSecond", "requestsPerSecond", "bytesPerSecond"],
      scope: ["client", "total"],
    },
  },
  "hawser.server.faults": {
    kind: "counter",
    unit: "{fault}",
    description:
      "Faults. malformed_frame: a frame that is not a message; protocol_violation: a message that the protocol does not allow; state_machine: a bug in the state machine, but not a refusal by it; snapshot: a snapshot could not be stored.",
    attributes: { source: ["malformed_frame", "protocol_violation", "state_machine", "snapshot"] },
  },
  "hawser.server.leader": {
    kind: "updowncounter",
    unit: "{leader}",
    description: "1 on the member that leads, 0 on the others.",
    attributes: {},
  },
  "hawser.server.leadership.changes": {
    kind: "counter",
    unit: "{change}",
    description: "Number of times that this member became the leader.",
    attributes: {},
  },
  "hawser.server.log.committed": {
    kind: "gauge",
    unit: "{entry}",
    description: "The newest entry of the log that this member knows to be committed.",
    attributes: {},
  },
  "hawser.server.log.applied": {
    kind: "gauge",
    unit: "{entry}",
    description: "The newest entry of the log that this member has applied.",
    attributes: {},
  },
  "hawser.server.log.lag": {
    kind: "gauge",
    unit: "{entry}",
    description: "Entries that are committed but not applied yet.",
    attributes: {},
  },
  "hawser.server.log.format": {
    kind: "gauge",
    unit: "{format}",
    description: "The format of the log.",
    attributes: {},
  },
  "hawser.server.state_machine.version": {
    kind: "gauge",
    unit: "{version}",
    description: "The active version of the state machine, and the newest one that this member's code has.",
    attributes: { which: ["in_force", "newest"] },
  },
  "hawser.server.state_machine.rewriting": {
    kind: "gauge",
    unit: "{change}",
    description: "1 while the rows of a service are being rewritten in the active version.",
    attributes: {},
  },
  "hawser.server.divergences": {
    kind: "counter",
    unit: "{report}",
    description:
      "Reports that a member has diverged: its outcome of an entry differs from the one that clients got. self: this member; other: a follower of this leader, which may have stopped.",
    attributes: { subject: ["self", "other"] },
  },
  "hawser.server.divergence.entry": {
    kind: "gauge",
    unit: "{entry}",
    description:
      "The first entry at which this member has diverged, and the last one that a follower has named. 0: none.",
    attributes: { subject: ["self", "other"] },
  },
  "hawser.server.proposal.duration": {
    kind: "histogram",
    unit: "s",
    description:
      "Time from the proposal of a batch's oldest record to the batch's commit. It includes the wait for the previous commit.",
    attributes: {},
  },
  "hawser.server.commit.duration": {
    kind: "histogram",
    unit: "s",
    description: "How long the engine took to commit one entry, or to say that it did not.",
    attributes: { outcome: ["committed", "failed"] },
  },
  "hawser.server.apply.duration": {
    kind: "histogram",
    unit: "s",
    description: "Time to apply one log entry, with the state machine, and to answer its clients.",
    attributes: {},
  },
  "hawser.server.read_barrier.duration": {
    kind: "histogram",
    unit: "s",
    description: "How long a read barrier took, which queries wait for.",
    attributes: { outcome: ["passed", "failed"] },
  },
  "hawser.server.snapshot.duration": {
    kind: "histogram",
    unit: "s",
    description: "Time to take and store a snapshot.",
    attributes: { outcome: ["stored", "failed"] },
  },
  "hawser.server.snapshot.size": {
    kind: "gauge",
    unit: "By",
    description: "Length of the last snapshot that this server took, which shows the size of the state.",
    attributes: {},
  },
  "hawser.server.snapshot.limit": {
    kind: "gauge",
    unit: "By",
    description:
      "Greatest length of a snapshot. Only engines with a limit have this metric, such as the one on etcd. It is 64 MiB there, or what fits on the server's disk.",
    attributes: {},
  },
  "hawser.server.snapshot.responsible": {
    kind: "updowncounter",
    unit: "{member}",
    description: "1 if this member takes snapshots: it leads, or keeps them on its own disk. Else 0.",
    attributes: {},
  },
  "hawser.server.storage.size": {
    kind: "gauge",
    unit: "By",
    description: "Size of the engine's store, as it counts against storage.limit.",
    attributes: {},
  },
  "hawser.server.storage.limit": {
    kind: "gauge",
    unit: "By",
    description: "The size at which the store refuses commands: the quota of etcd, or what fits on the disk.",
    attributes: {},
  },
  "hawser.server.backup.age": {
    kind: "gauge",
    unit: "s",
    description:
      "The age of the backup. continuous: how long the oldest change has waited that a restore would lack; only the leader has it. file: the time since this process last delivered a backup.",
    attributes: { kind: ["continuous", "file"] },
  },
  "hawser.server.backup.problem": {
    kind: "gauge",
    unit: "{problem}",
    description: "1 while the leader cannot write its continuous backup, or another server writes to the same place.",
    attributes: {},
  },
  "hawser.server.time.ahead": {
    kind: "gauge",
    unit: "s",
    description:
      "By how much the service's time is ahead of this member's wall clock; negative if it is behind. 0 while it follows that clock.",
    attributes: {},
  },
  "hawser.server.problems": {
    kind: "gauge",
    unit: "{problem}",
    description:
      "1 while this member has the problem, else 0. storage_full: the store refuses writes for lack of space; storage_stalls: a write has lasted for 5 s; copies_missing: too few members store snapshots, so the log grows; snapshot_missing: the member cannot get the snapshot that it needs; loading_stalls: loading makes no progress; no_leader: the member has started and knows no leader; name_taken: another process runs under its name; led_by_stranger: the leader is not among its members; retired: the service has moved, and this store serves no client; migration_stalls: a batch of a migration throws.",
    attributes: {
      problem: [
        "storage_full",
        "storage_stalls",
        "copies_missing",
        "snapshot_missing",
        "loading_stalls",
        "no_leader",
        "name_taken",
        "led_by_stranger",
        "retired",
        "migration_stalls",
      ],
    },
  },
  "hawser.server.engine.reports": {
    kind: "counter",
    unit: "{report}",
    description: "Reports of the engine about its store, by their type. The log of the server has the details.",
    attributes: {
      type: [
        "storeCreated",
        "storageFillsUp",
        "storageStalls",
        "compactionDenied",
        "cleanupFailed",
        "copiesMissing",
        "snapshotMissing",
        "snapshotDamaged",
        "engineProblem",
      ],
    },
  },
  "hawser.server.loading": {
    kind: "updowncounter",
    unit: "{member}",
    description: "1 while this member loads its state, else 0.",
    attributes: {},
  },
  "hawser.server.connections": {
    kind: "updowncounter",
    unit: "{connection}",
    description: "Connections: established, or with a transport handshake in progress.",
    attributes: { state: ["ready", "handshaking"] },
  },
  "hawser.server.connections.dropped": {
    kind: "counter",
    unit: "{connection}",
    description:
      "Connections that the server closed, because of their messages or because their session moved to another connection.",
    attributes: {},
  },
  "hawser.server.connections.refused": {
    kind: "counter",
    unit: "{connection}",
    description:
      "Connections that were never established: a wrong mechanism, a key that is not on the list, or no handshake in time.",
    attributes: {},
  },
  "hawser.server.frames": {
    kind: "counter",
    unit: "{frame}",
    description: "Frames between this server and its clients.",
    attributes: { direction: ["received", "sent"] },
  },
  "hawser.server.io": {
    kind: "counter",
    unit: "By",
    description: "Bytes of those frames, without the transport's own headers.",
    attributes: { direction: ["received", "sent"] },
  },
  "hawser.server.send_queue.size": {
    kind: "updowncounter",
    unit: "By",
    description: "Bytes that wait to be sent, on all connections together.",
    attributes: {},
  },
  "hawser.server.send_queue.throttled": {
    kind: "updowncounter",
    unit: "{connection}",
    description: "Connections from which the server does not read, because their clients do not read their answers.",
    attributes: {},
  },
  "hawser.server.status.problems": {
    kind: "gauge",
    unit: "{problem}",
    description:
      "1 while this member has the problem, else 0. These are the problems that hawser status, /readyz and the admin page show, by their names.",
    attributes: { problem: [] as readonly string[], severity: ["unready", "impaired", "problem", "warning"] },
  },
  "hawser.server.backup.warnings": {
    kind: "gauge",
    unit: "{warning}",
    description:
      "1 while the leader's continuous backup may not be enough to restore the service: a file is damaged, the files cannot be read, the archive was empty within the last day, or it is on the disk of the data.",
    attributes: { kind: ["damaged", "unreadable", "was_empty", "same_disk"] },
  },
} as const;

/** The metrics of a process, whether it runs clients or servers. */
export const processMetrics = {
  "hawser.process.event_loop.delay": {
    kind: "gauge",
    unit: "s",
    description: "Delay of this process's timers over the last ten to twenty seconds.",
    attributes: { statistic: ["p50", "p99", "max"] },
  },
} as const;
