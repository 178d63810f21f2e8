import type { AttributesOf, MetricName } from "../../runtime/shared/telemetry/metrics.ts";

/** A condition that a person should know about. */
export interface Alert {
  readonly name: string;
  /** `critical`: calls fail, or data is about to be lost. `warning`: somebody must act within a day. `info`: it can wait. */
  readonly severity: "critical" | "warning" | "info";
  /** The metric whose panel shows the problem. */
  readonly metric: MetricName;
  /** An expression in Prometheus' language that is true when the alert should fire. */
  readonly expression: string;
  /**
   * Time for which the expression must be true. If the expression looks back over a period, this time is longer than
   * that period, so that a short problem or a planned restart causes no alert.
   */
  readonly for: string;
  /** The meaning of the alert, and where to look. */
  readonly meaning: string;
  /** A sentence that follows the meaning in a notification, with Prometheus' templates. */
  readonly detail?: string;
}

const queuedJobs = 'hawser_server_system_tables_rows{table="queued_jobs"}';

export const alerts: readonly Alert[] = [
  {
    name: "NoLeader",
    severity: "critical",
    metric: "hawser.server.leader",
    expression: "sum by (job) (hawser_server_leader) == 0",
    for: "30s",
    meaning:
      "Nothing is committed. An election takes seconds; longer means that the members cannot reach the log's store.",
  },
  {
    name: "MemberIsCutOff",
    severity: "warning",
    metric: "hawser.server.problems",
    expression: `${hasProblem("no_leader")} and on (job) sum by (job) (hawser_server_leader) > 0`,
    for: "1m",
    meaning: "The service has a leader, but this member does not know it: the member cannot reach the log's store.",
  },
  {
    name: "MemberIsMisconfigured",
    severity: "warning",
    metric: "hawser.server.problems",
    expression: 'max by (job, member, problem) (hawser_server_problems{problem=~"name_taken|led_by_stranger"}) == 1',
    for: "1m",
    meaning:
      "name_taken: another process runs under this member's name. led_by_stranger: the leader is not in this member's option members, or belongs to another service.",
  },
  {
    name: "LoadingStalls",
    severity: "warning",
    metric: "hawser.server.problems",
    expression: hasProblem("loading_stalls"),
    for: "0s",
    meaning: "The member loads its state and has made no progress for a minute. /readyz names the step.",
  },
  {
    name: "ServerIsGone",
    severity: "warning",
    metric: "hawser.server.leader",
    expression: "up == 0 and on (job, instance) max_over_time(hawser_server_leader[7d])",
    for: "1m",
    meaning:
      "A server has stopped, or does not answer. In a cluster another member takes over, if etcd still has its majority.",
  },
  {
    name: "ServiceIsGone",
    severity: "critical",
    metric: "hawser.server.leader",
    expression: vanished("hawser_server_leader"),
    for: "2m",
    meaning:
      "No server of this job has metrics any more, as when its pods were deleted. If that is intended, silence this alert for a week.",
  },
  {
    name: "LeadersChangeOften",
    severity: "warning",
    metric: "hawser.server.leadership.changes",
    expression: "sum by (job) (increase(hawser_server_leadership_changes_total[15m])) >= 3",
    for: "15m",
    meaning: "The leader changes often. Look for slow disks, a bad network, or a blocked event loop.",
  },
  {
    name: "StateMachineFails",
    severity: "warning",
    metric: "hawser.server.faults",
    expression: `max by (job, member) (${counted('hawser_server_faults_total{source="state_machine"}', "15m")})`,
    for: "0s",
    meaning: "A handler has a bug. The event stateMachineError in the server's log says where.",
  },
  {
    name: "MemberDiverged",
    severity: "critical",
    metric: "hawser.server.divergence.entry",
    expression: `max by (job, member, subject) (hawser_server_divergence_entry > 0 and (hawser_server_divergence_entry{subject="self"} or ${counted("hawser_server_divergences_total", "1h")}))`,
    for: "0s",
    meaning:
      "This member (self), or a follower of this leader (other), has diverged from what clients were told. Restart that member, and fix the cause.",
    detail: 'The entry is {{ $value | printf "%.0f" }}.',
  },
  {
    name: "UpgradeIsPending",
    severity: "info",
    metric: "hawser.server.state_machine.version",
    expression:
      'min by (job) (hawser_server_state_machine_version{which="newest"}) > max by (job) (hawser_server_state_machine_version{which="in_force"}) and max by (job) (hawser_server_log_applied) > 0',
    for: "6h",
    meaning: "All members have a newer version of the state machine than the active one. hawser upgrade activates it.",
  },
  {
    name: "StoreIsRetired",
    severity: "warning",
    metric: "hawser.server.problems",
    expression: hasProblem("retired"),
    for: "15m",
    meaning: "A move has started, and this member serves no client. Restore its final backup, and stop it.",
  },
  {
    name: "ApplyLagsBehind",
    severity: "warning",
    metric: "hawser.server.log.lag",
    expression:
      "max by (job, member) (hawser_server_log_lag) > 1000 unless on (job, member) hawser_server_loading == 1",
    for: "1m",
    meaning: "A member applies more slowly than the cluster commits: look at apply.duration, and at the state machine.",
  },
  {
    name: "CommitsAreSlow",
    severity: "warning",
    metric: "hawser.server.commit.duration",
    expression:
      'histogram_quantile(0.99, sum by (job, member, le) (rate(hawser_server_commit_duration_seconds_bucket{outcome="committed"}[3m]))) > 0.1',
    for: "5m",
    meaning: "Commits are slow, and every command waits for one. Check the disk, or etcd's disks and network.",
  },
  {
    name: "CommitsFail",
    severity: "critical",
    metric: "hawser.server.commit.duration",
    expression: 'sum by (job, member) (rate(hawser_server_commit_duration_seconds_count{outcome="failed"}[3m])) > 0',
    for: "5m",
    meaning: "The store refuses commits, because it has no majority, no space, or another leader.",
  },
  {
    name: "CallsAreSlow",
    severity: "warning",
    metric: "hawser.client.call.duration",
    expression: "histogram_quantile(0.99, sum by (job, le) (rate(hawser_client_call_duration_seconds_bucket[3m]))) > 1",
    for: "5m",
    meaning:
      "Clients wait long for answers. Time beyond proposal.duration and apply.duration is spent in the network or the client.",
  },
  {
    name: "CallsFail",
    severity: "critical",
    metric: "hawser.client.calls",
    expression:
      'sum by (job) (rate(hawser_client_calls_total{outcome!~"ok|ERR_INVALID_REQUEST|ERR_ABORTED|ERR_CLOSED"}[3m])) / sum by (job) (rate(hawser_client_calls_total[3m])) > 0.01',
    for: "5m",
    meaning: "More than one call in a hundred fails. The error's code says why.",
  },
  {
    name: "SessionsExpire",
    severity: "info",
    metric: "hawser.server.sessions.ended",
    expression: 'sum by (job) (rate(hawser_server_sessions_ended_total{reason="Expired"}[5m])) > 1',
    for: "10m",
    meaning: "Clients vanish without closing their sessions, or their network has failed.",
  },
  {
    name: "Overloaded",
    severity: "warning",
    metric: "hawser.server.overloads",
    expression: "sum by (job, member, limit) (rate(hawser_server_overloads_total[3m])) > 0",
    for: "5m",
    meaning:
      "More requests arrive than can be committed or applied. Clients wait and retry, so their calls get slower.",
  },
  {
    name: "SnapshotsFail",
    severity: "warning",
    metric: "hawser.server.snapshot.duration",
    expression: `${lastSnapshot("failed")} unless ${lastSnapshot("stored")} >= ${lastSnapshot("failed")} unless on (job, member) hawser_server_snapshot_responsible == 0`,
    for: "5m",
    meaning: "This member could not store its last snapshot, so the log may grow. The event snapshotFailed says why.",
  },
  {
    name: "StateNearsItsLimit",
    severity: "warning",
    metric: "hawser.server.snapshot.size",
    expression: "max by (job, member) (hawser_server_snapshot_size_bytes / hawser_server_snapshot_limit_bytes) > 0.8",
    for: "0s",
    meaning:
      "Snapshots will soon be too large, and the log then fills the store. Shrink the state, add disk space, or keep snapshots on the servers instead of in etcd.",
  },
  {
    name: "SnapshotIsMissing",
    severity: "warning",
    metric: "hawser.server.problems",
    expression: hasProblem("snapshot_missing"),
    for: "1m",
    meaning:
      "This member needs the snapshot of another one and cannot get it, so it cannot lead. The event snapshotMissing says why.",
  },
  {
    name: "CopiesAreMissing",
    severity: "warning",
    metric: "hawser.server.problems",
    expression: hasProblem("copies_missing"),
    for: "15m",
    meaning: "Fewer than two members store snapshots on their disks, so no entry of the log is deleted.",
  },
  {
    name: "StorageFillsUp",
    severity: "warning",
    metric: "hawser.server.storage.size",
    expression: "max by (job, member) (hawser_server_storage_size_bytes / hawser_server_storage_limit_bytes) > 0.8",
    for: "1m",
    meaning: "At its limit the store refuses all commands: free some space, or compact etcd or raise its quota.",
  },
  {
    name: "StorageIsFull",
    severity: "critical",
    metric: "hawser.server.problems",
    expression: hasProblem("storage_full"),
    for: "30s",
    meaning:
      "Commands and new sessions are refused for lack of space. Free space before you restart a server, or it may not start again.",
  },
  {
    name: "StorageStalls",
    severity: "critical",
    metric: "hawser.server.problems",
    expression: hasProblem("storage_stalls"),
    for: "0s",
    meaning: "A write has lasted for more than 5 s, and all commands wait for it: look at the disk.",
  },
  {
    name: "EngineReportsTrouble",
    severity: "warning",
    metric: "hawser.server.engine.reports",
    expression: `max by (job, member, type) (${counted('hawser_server_engine_reports_total{type=~"cleanupFailed|snapshotDamaged|engineProblem"}', "10m")})`,
    for: "0s",
    meaning: "The engine has reported a problem that does not stop it yet. The log of the server has the details.",
  },
  {
    name: "StrangersKnock",
    severity: "info",
    metric: "hawser.server.authorizations.refused",
    expression: "sum by (job, reason) (increase(hawser_server_authorizations_refused_total[5m])) > 10",
    for: "0s",
    meaning: "Clients try unknown keys or the sessions of others, or authorize fails (undecided).",
  },
  {
    name: "ServerRequestsPileUp",
    severity: "warning",
    metric: "hawser.server.server_requests.pending",
    expression: "max by (job) (hawser_server_server_requests_pending) >= 10000",
    for: "10m",
    meaning:
      "Clients are disconnected or slow, and do not acknowledge server requests. At 10,000 the admin page marks the session, and one more ends it.",
  },
  {
    name: "WorkFails",
    severity: "warning",
    metric: "hawser.server.work.attempts",
    expression: `max by (job) (${counted('hawser_server_work_attempts_total{outcome="failed"}', "15m")})`,
    for: "0s",
    meaning: "The last attempt at a job has failed. The leader's admin page shows the job and its problem.",
  },
  {
    name: "TimersHaveFailed",
    severity: "warning",
    metric: "hawser.server.system_tables.rows",
    expression: `${systemRows("failed_timers")} > 0`,
    for: "5m",
    meaning:
      "The handler of a timer or of another event throws at each try. hawser timers --failed shows the errors. Fix the code or the rows, or drop the timers.",
  },
  {
    name: "JobsHaveFailed",
    severity: "warning",
    metric: "hawser.server.system_tables.rows",
    expression: `${systemRows("failed_jobs")} > 0`,
    for: "5m",
    meaning:
      "Failed jobs wait for an operator, and block their ordered queues. hawser jobs --failed shows why. Retry or drop them.",
  },
  {
    name: "LinesOnlyGrow",
    severity: "warning",
    metric: "hawser.server.system_tables.rows",
    expression: `max by (job) (${queuedJobs} > ${queuedJobs} offset 10m unless resets(${queuedJobs}[10m]) > 0)`,
    for: "20m",
    meaning:
      "The number of jobs in ordered queues has grown steadily for 20 minutes: the first job of a queue has failed, or the workers are too slow. hawser jobs shows the queues.",
  },
  {
    name: "MigrationStalls",
    severity: "critical",
    metric: "hawser.server.problems",
    expression: 'max by (job) (hawser_server_problems{problem="migration_stalls"}) == 1',
    for: "1m",
    meaning:
      "A batch of a migration throws, so its tables stay locked. hawser timers --failed shows the error. Repair the row with hawser rows, or cancel the migration with hawser upgrade --to.",
  },
  {
    name: "WorkWaits",
    severity: "warning",
    metric: "hawser.server.work",
    expression: 'min by (job) (hawser_server_work{state="waiting"}) > 0',
    for: "15m",
    meaning:
      "Jobs keep waiting, because there are too few workers, or their type has reached its concurrency or rate limit. The admin page names the job type.",
  },
  {
    name: "CertificateEndsSoon",
    severity: "warning",
    metric: "hawser.server.certificate.time_left",
    expression: "min by (job, member, use) (hawser_server_certificate_time_left_seconds) < 14 * 86400",
    for: "5m",
    meaning:
      "Replace the certificate. The server reloads the HTTP certificate at SIGHUP, and the etcd certificate only at a restart.",
  },
  {
    name: "BackupFallsBehind",
    severity: "critical",
    metric: "hawser.server.backup.age",
    expression: 'max by (job) (hawser_server_backup_age_seconds{kind="continuous"}) > 60',
    for: "5m",
    meaning:
      "Losing the disk now would lose more than a minute of changes. The destination of the continuous backup is slow, full or unreachable.",
  },
  {
    name: "BackupHasAProblem",
    severity: "warning",
    metric: "hawser.server.backup.problem",
    expression: "max by (job) (hawser_server_backup_problem) > 0",
    for: "2m",
    meaning: "The continuous backup fails, or has a second writer. The leader's event backupFailed has the cause.",
  },
  {
    name: "BackupIsGone",
    severity: "critical",
    metric: "hawser.server.backup.problem",
    expression: `${vanished("hawser_server_backup_problem")} and sum by (job) (hawser_server_leader) > 0`,
    for: "5m",
    meaning:
      "The service had a continuous backup within the last week, and its leader has none now: set BACKUP_TO again.",
  },
  {
    name: "BackupIsDamaged",
    severity: "critical",
    metric: "hawser.server.backup.warnings",
    expression: 'max by (job) (hawser_server_backup_warnings{kind="damaged"}) > 0',
    for: "0s",
    meaning:
      "A file of the archive is changed or lost. The event backupWarning names it, and hawser restore --verify shows which times can still be restored.",
  },
  {
    name: "BackupIsAtRisk",
    severity: "warning",
    metric: "hawser.server.backup.warnings",
    expression: 'max by (job, kind) (hawser_server_backup_warnings{kind!="damaged"}) > 0',
    for: "2m",
    meaning:
      "was_empty: the archive had lost its files, or is new. same_disk: it would be lost with the data. unreadable: the leader cannot verify it.",
  },
  {
    name: "ClockDiffers",
    severity: "warning",
    metric: "hawser.server.time.ahead",
    expression: "max by (job, member) (abs(hawser_server_time_ahead_seconds)) > 0",
    for: "1m",
    meaning:
      "The service's time does not follow this member's clock. Correct the clock before the member restarts. If the clock is right, run hawser clock --set.",
  },
  {
    name: "DeadlinesAreLate",
    severity: "critical",
    metric: "hawser.server.deadlines.overdue",
    expression: "min by (job) (hawser_server_deadlines_overdue_seconds) > 10",
    for: "2m",
    meaning: "Timers do not fire in time: nothing is committed, or too many are due at once.",
  },
  {
    name: "MemoryFillsUp",
    severity: "warning",
    metric: "hawser.server.memory.size",
    expression: "max by (job, part) (hawser_server_memory_size_bytes / hawser_server_memory_limit_bytes) > 0.8",
    for: "5m",
    meaning:
      "New timers, idempotency keys, watches or rows will soon be refused. For keys, lower idempotencyKeptMs; or raise the limit on all members. For failed_jobs, retry or drop them, or new jobs are refused. For the part heap, start all members with a higher --max-old-space-size.",
  },
  {
    name: "ServiceIsFull",
    severity: "critical",
    metric: "hawser.server.status.problems",
    expression:
      'max by (job, problem) (hawser_server_status_problems{problem=~"(tables|jobs|failed_jobs|timers)_full"}) == 1',
    for: "1m",
    meaning:
      "Commands that add rows, jobs or timers are refused. hawser status says whether to raise a limit or the heap.",
  },
  {
    name: "StateIsDamaged",
    severity: "critical",
    metric: "hawser.server.status.problems",
    expression: 'max by (job, problem) (hawser_server_status_problems{problem="state_damaged"}) == 1',
    for: "1m",
    meaning:
      "A file of the state on disk is damaged, and no member can replace it. hawser status names the file, and says how to restore.",
  },
  {
    name: "JobsCannotRun",
    severity: "warning",
    metric: "hawser.server.status.problems",
    expression:
      'max by (job, problem) (hawser_server_status_problems{problem=~"jobs_cannot_run|jobs_lack_worker"}) == 1',
    for: "5m",
    meaning: "Jobs wait, and no worker takes their type or can read them. hawser status names the type.",
  },
  {
    name: "ProblemPersists",
    severity: "warning",
    metric: "hawser.server.status.problems",
    expression: 'max by (job, problem) (hawser_server_status_problems{severity!="warning"}) == 1',
    for: "15m",
    meaning:
      "hawser status has shown this problem for 15 minutes, and says what to do. This also covers problems without an alert of their own.",
  },
  {
    name: "KeysAreRefused",
    severity: "critical",
    metric: "hawser.server.shares.refused",
    expression: `max by (job) (${counted('hawser_server_shares_refused_total{limit="idempotencyKeysBytesMax"}', "10m")})`,
    for: "0s",
    meaning:
      "A caller's quota of idempotency keys is used up, so its new commands fail. Raise IDEMPOTENCY_KEYS_BYTES_MAX. A lower IDEMPOTENCY_KEPT_MS helps only when the existing keys have expired.",
  },
  {
    name: "ClientsDoNotRead",
    severity: "info",
    metric: "hawser.server.send_queue.throttled",
    expression: "sum by (job, member) (hawser_server_send_queue_throttled) > 0",
    for: "5m",
    meaning: "Some clients do not read their answers, so the server has stopped reading from them.",
  },
  {
    name: "MembersArePassedOver",
    severity: "info",
    metric: "hawser.client.circuits",
    expression:
      'sum by (job) (hawser_client_circuits{state!="closed"}) > 0 and sum by (job) (rate(hawser_client_disconnections_total[3m])) > 0',
    for: "5m",
    meaning: "Clients try to connect, and a member does not answer them.",
  },
  {
    name: "EventLoopStandsStill",
    severity: "warning",
    metric: "hawser.process.event_loop.delay",
    expression: 'max by (job, instance) (hawser_process_event_loop_delay_seconds{statistic="p99"}) > 0.1',
    for: "1m",
    meaning: "A handler, a snapshot or the surrounding program blocks the process.",
  },
];

/** The jobs that had this series within the last week, and have none now. */
function vanished(series: string): string {
  return `(count by (job) (max_over_time(${series}[7d])) unless count by (job) (${series}))`;
}

function systemRows(table: AttributesOf<"hawser.server.system_tables.rows">["table"]): string {
  return `max by (job) (hawser_server_system_tables_rows{table="${table}"})`;
}

function hasProblem(problem: AttributesOf<"hawser.server.problems">["problem"]): string {
  return `max by (job, member) (hawser_server_problems{problem="${problem}"}) == 1`;
}

/** Whether a counter has grown within a period. `increase` alone misses what was counted before the first scrape. */
function counted(counter: string, period: string): string {
  return `increase(${counter}[${period}]) > 0 or (${counter} > 0 unless ${counter} offset ${period})`;
}

/** The time of each member's last snapshot with this outcome, within six hours. */
function lastSnapshot(outcome: "stored" | "failed"): string {
  const count = `hawser_server_snapshot_duration_seconds_count{outcome="${outcome}"}`;
  return `max by (job, member) (max_over_time(timestamp(increase(${count}[2m]) > 0)[6h:1m]))`;
}
