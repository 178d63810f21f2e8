/** A situation of a service, and the expected times of its alert, in minutes. */
export interface AlertScenario {
  readonly alert: string;
  readonly title: string;
  /** Series by name and labels. */
  readonly series: Readonly<Record<string, SeriesOverTime>>;
  /** Labels of the alert. */
  readonly labels: Readonly<Record<string, string>>;
  /** The alert's detail, with its template filled in. */
  readonly detail?: string;
  /** Minutes at which the alert fires. */
  readonly heardAt: readonly number[];
  /** Minutes at which it does not. */
  readonly silentAt: readonly number[];
}

/** Scraped values, four for each minute. `null` means that the server did not answer. */
export type SeriesOverTime = readonly (number | null)[];

export const SCRAPES_A_MINUTE = 4;

export const alertScenarios: readonly AlertScenario[] = [
  {
    alert: "NoLeader",
    title: "an election is over at once, an outage is not",
    series: {
      'hawser_server_leader{job="kv",member="a"}': level([5, 1], [0.25, 0], [15, 0]),
      'hawser_server_leader{job="kv",member="b"}': level([5, 0], [0.25, 0], [5, 1], [3, 0], [7, 1]),
      // The other service always has a leader.
      'hawser_server_leader{job="other",member="a"}': level([25, 1]),
    },
    labels: { job: "kv" },
    heardAt: [11, 13],
    silentAt: [4, 5.5, 10, 13.5, 16],
  },
  {
    alert: "CertificateEndsSoon",
    title: "a certificate is replaced 13 days before its end",
    series: {
      'hawser_server_certificate_time_left_seconds{job="kv",member="a",use="http"}': level(
        [10, 15 * 86_400],
        [10, 13 * 86_400],
        [10, 90 * 86_400],
      ),
    },
    labels: { job: "kv", member: "a", use: "http" },
    heardAt: [16, 19],
    silentAt: [9, 22],
  },
  {
    alert: "ServerIsGone",
    title: "one of two is away for ten minutes; somebody else's target is none of ours",
    series: {
      'up{job="kv",instance="a"}': level([5, 1], [10, 0], [10, 1]),
      'up{job="kv",instance="b"}': level([25, 1]),
      'up{job="database",instance="d"}': level([25, 0]),
      'hawser_server_leader{job="kv",instance="a",member="a"}': level([5, 1], [10, null], [10, 0]),
      'hawser_server_leader{job="kv",instance="b",member="b"}': level([5, 0], [20, 1]),
    },
    labels: { job: "kv", instance: "a" },
    heardAt: [7, 14],
    silentAt: [4, 5.5, 16, 20],
  },
  {
    alert: "LeadersChangeOften",
    title: "a leader changes every two minutes for an hour",
    series: {
      'hawser_server_leadership_changes_total{job="kv",member="a"}': growth([10, 0], [60, 1 / 4], [60, 0]),
      'hawser_server_leadership_changes_total{job="kv",member="b"}': growth([10, 0], [60, 1 / 4], [60, 0]),
    },
    labels: { job: "kv" },
    heardAt: [45, 60, 70],
    silentAt: [9, 20, 90, 120],
  },
  {
    alert: "LeadersChangeOften",
    title: "two restarts of all servers as planned, twenty minutes apart",
    series: {
      'hawser_server_leadership_changes_total{job="kv",member="a"}': growth([10, 0], [2, 1], [18, 0], [2, 1], [60, 0]),
      'hawser_server_leadership_changes_total{job="kv",member="b"}': growth([10, 0], [2, 1], [18, 0], [2, 1], [60, 0]),
    },
    labels: {},
    heardAt: [],
    silentAt: [11, 12, 15, 20, 25, 26, 30, 32, 35, 40, 45, 46, 50, 60, 80],
  },
  {
    alert: "StateMachineFails",
    title: "one mistake, and many refusals",
    series: {
      'hawser_server_faults_total{job="kv",member="a",source="state_machine"}': growth([10, 0], [1, 1], [40, 0]),
      'hawser_server_requests_total{job="kv",member="a",outcome="refused"}': growth([51, 100]),
    },
    labels: { job: "kv", member: "a" },
    heardAt: [12, 20],
    silentAt: [9, 27, 45],
  },
  {
    alert: "StateMachineFails",
    title: "one mistake before the first scrape of a member",
    series: { 'hawser_server_faults_total{job="kv",member="a",source="state_machine"}': level([20, null], [25, 1]) },
    labels: { job: "kv", member: "a" },
    heardAt: [21, 34],
    silentAt: [19, 37],
  },
  {
    alert: "WorkFails",
    title: "one job fails for good, among many retries",
    series: {
      'hawser_server_work_attempts_total{job="kv",member="a",outcome="failed"}': growth([20, 0], [1, 1], [30, 0]),
      'hawser_server_work_attempts_total{job="kv",member="a",outcome="retried"}': growth([51, 100]),
    },
    labels: { job: "kv" },
    heardAt: [22, 30],
    silentAt: [19, 37, 50],
  },
  {
    alert: "WorkWaits",
    title: "a burst is worked off, and later the workers are gone",
    series: {
      'hawser_server_work{job="kv",member="a",state="waiting"}': level([10, 500], [5, 0], [25, 3], [5, 0]),
      'hawser_server_work{job="kv",member="a",state="delayed"}': level([45, 100]),
    },
    labels: { job: "kv" },
    heardAt: [31, 39],
    silentAt: [9, 16, 29, 41],
  },
  {
    alert: "BackupFallsBehind",
    title: "the place is slow for a moment, and later for ten minutes; a backup in a file is old all the time",
    series: {
      'hawser_server_backup_age_seconds{job="kv",member="a",kind="continuous"}': level(
        [5, 1],
        [2, 90],
        [5, 1],
        [10, 300],
        [5, 1],
      ),
      'hawser_server_backup_age_seconds{job="kv",member="a",kind="file"}': level([27, 9_000]),
    },
    labels: { job: "kv" },
    heardAt: [18, 21],
    silentAt: [6, 15, 24],
  },
  {
    alert: "ServiceIsGone",
    title: "a restart is short, and later all pods are deleted",
    series: {
      'hawser_server_leader{job="kv",member="a"}': level([5, 1], [1, null], [4, 1], [10, null], [5, 1]),
      'hawser_server_leader{job="kv",member="b"}': level([5, 0], [20, null]),
      'hawser_server_leader{job="other",member="a"}': level([25, 1]),
    },
    labels: { job: "kv" },
    heardAt: [13, 19],
    silentAt: [4, 5.75, 9, 22],
  },
  {
    alert: "BackupIsGone",
    title: "the leader changes, and later a release drops BACKUP_TO",
    series: {
      'hawser_server_leader{job="kv",member="a"}': level([5, 1], [25, 0]),
      'hawser_server_leader{job="kv",member="b"}': level([5, 0], [25, 1]),
      'hawser_server_backup_problem{job="kv",member="a"}': level([5, 0], [25, null]),
      'hawser_server_backup_problem{job="kv",member="b"}': level([5.5, null], [6.5, 0], [12, null], [6, 0]),
      // This service never had a backup.
      'hawser_server_leader{job="other",member="a"}': level([30, 1]),
    },
    labels: { job: "kv" },
    heardAt: [18, 23],
    silentAt: [5.25, 11, 14, 26],
  },
  {
    alert: "BackupIsDamaged",
    title: "a damaged chain is found, and later removed",
    series: {
      'hawser_server_backup_warnings{job="kv",member="a",kind="damaged"}': level([5, 0], [5, 1], [5, 0]),
      'hawser_server_backup_warnings{job="kv",member="a",kind="same_disk"}': level([15, 1]),
    },
    labels: { job: "kv" },
    heardAt: [5.5, 9],
    silentAt: [4, 11],
  },
  {
    alert: "BackupIsAtRisk",
    title: "the disk of the archive is not mounted for a while",
    series: { 'hawser_server_backup_warnings{job="kv",member="a",kind="same_disk"}': level([5, 0], [5, 1], [5, 0]) },
    labels: { job: "kv", kind: "same_disk" },
    heardAt: [8, 9],
    silentAt: [4, 11],
  },
  {
    alert: "BackupHasAProblem",
    title: "one request fails, and later the place refuses all",
    series: { 'hawser_server_backup_problem{job="kv",member="a"}': level([5, 0], [1, 1], [4, 0], [6, 1], [4, 0]) },
    labels: { job: "kv" },
    heardAt: [13, 15],
    silentAt: [5, 8, 18],
  },
  {
    alert: "ClockDiffers",
    title: "the clock of one member is a day ahead for some minutes",
    series: {
      'hawser_server_time_ahead_seconds{job="kv",member="a"}': level([10, 0], [5, -86_400], [5, 0]),
      'hawser_server_time_ahead_seconds{job="kv",member="b"}': level([20, 0]),
    },
    labels: { job: "kv", member: "a" },
    heardAt: [12, 14],
    silentAt: [9, 16],
  },
  {
    alert: "DeadlinesAreLate",
    title: "one follower is behind all the time, and for some minutes the leader is too",
    series: {
      'hawser_server_deadlines_overdue_seconds{job="kv",member="a"}': level([10, 0], [5, 60], [5, 0]),
      'hawser_server_deadlines_overdue_seconds{job="kv",member="b"}': level([20, 60]),
    },
    labels: { job: "kv" },
    heardAt: [13, 14],
    silentAt: [9, 11, 16],
  },
  ...(
    [
      ["TimersHaveFailed", "failed_timers"],
      ["JobsHaveFailed", "failed_jobs"],
    ] as const
  ).map(([alert, table]) => ({
    alert,
    title: "a failure passes at its next try, and another stays until it is mended",
    series: {
      [`hawser_server_system_tables_rows{job="kv",member="a",table="${table}"}`]: level(
        [2, 0],
        [1, 9],
        [7, 0],
        [10, 1],
        [5, 0],
      ),
      'hawser_server_system_tables_rows{job="kv",member="a",table="handled_jobs"}': level([25, 3]),
    },
    labels: { job: "kv" },
    heardAt: [16, 19],
    silentAt: [2.5, 8, 14, 21],
  })),
  {
    alert: "LinesOnlyGrow",
    title: "a line is held up for forty minutes; another service's lines are long, but move",
    series: {
      'hawser_server_system_tables_rows{job="kv",member="a",table="queued_jobs"}': [
        ...growth([15, 0], [40, 2]),
        ...level([15, 0]),
      ],
      'hawser_server_system_tables_rows{job="other",member="a",table="queued_jobs"}': alternating(70, 500, 900),
    },
    labels: { job: "kv" },
    heardAt: [37, 54],
    silentAt: [14, 30, 56, 65],
  },
  {
    alert: "MigrationStalls",
    title: "a row is mended after ten minutes",
    series: {
      'hawser_server_problems{job="kv",member="a",problem="migration_stalls"}': level([5, 0], [10, 1], [5, 0]),
    },
    labels: { job: "kv" },
    heardAt: [7, 14],
    silentAt: [4, 5.5, 16],
  },
  {
    alert: "MemoryFillsUp",
    title: "the keys come near their limit, and the watches do not",
    series: {
      'hawser_server_memory_size_bytes{job="kv",member="a",part="idempotency_keys"}': level(
        [10, 70],
        [10, 90],
        [5, 50],
      ),
      'hawser_server_memory_limit_bytes{job="kv",member="a",part="idempotency_keys"}': level([25, 100]),
      'hawser_server_memory_size_bytes{job="kv",member="a",part="watches"}': level([25, 90]),
      'hawser_server_memory_limit_bytes{job="kv",member="a",part="watches"}': level([25, 200]),
    },
    labels: { job: "kv", part: "idempotency_keys" },
    heardAt: [16, 19],
    silentAt: [9, 14, 21],
  },
  {
    alert: "ApplyLagsBehind",
    title: "one member falls behind, and another one loads the log",
    series: {
      'hawser_server_log_lag{job="kv",member="c"}': level([20, 9_000]),
      'hawser_server_loading{job="kv",member="c"}': level([20, 1]),
      'hawser_server_log_lag{job="kv",member="a"}': level([20, 3]),
      'hawser_server_log_lag{job="kv",member="b"}': level([5, 3], [10, 5_000], [5, 3]),
    },
    labels: { job: "kv", member: "b" },
    heardAt: [7, 14],
    silentAt: [4, 5.5, 16],
  },
  {
    alert: "CommitsAreSlow",
    title: "the disk takes a quarter of a second, for one minute, and later for twenty",
    series: {
      ...commits('outcome="committed"', "0.1", growth([10, 60], [1, 0], [19, 60], [20, 0], [20, 60])),
      ...commits('outcome="committed"', "0.25", growth([70, 60])),
      ...commits('outcome="committed"', "+Inf", growth([70, 60])),
      // A busy member with a fast disk does not hide it.
      ...commits('outcome="committed"', "0.1", growth([70, 60_000]), "b"),
      ...commits('outcome="committed"', "0.25", growth([70, 60_000]), "b"),
      ...commits('outcome="committed"', "+Inf", growth([70, 60_000]), "b"),
    },
    labels: { job: "kv", member: "a" },
    heardAt: [37, 49],
    silentAt: [9, 11, 13, 16, 20, 32, 55, 65],
  },
  {
    alert: "CommitsFail",
    title: "a change of leaders fails some commits, a full store all of them",
    series: {
      'hawser_server_commit_duration_seconds_count{job="kv",member="a",outcome="failed"}': growth(
        [10, 0],
        [1, 20],
        [19, 0],
        [20, 20],
        [20, 0],
      ),
    },
    labels: { job: "kv", member: "a" },
    heardAt: [37, 50],
    silentAt: [9, 11, 14, 16, 20, 33, 54, 60],
  },
  {
    alert: "CallsAreSlow",
    title: "answers take two seconds for twenty minutes",
    series: {
      'hawser_client_call_duration_seconds_bucket{job="app",le="1"}': growth([10, 60], [20, 0], [20, 60]),
      'hawser_client_call_duration_seconds_bucket{job="app",le="2.5"}': growth([50, 60]),
      'hawser_client_call_duration_seconds_bucket{job="app",le="+Inf"}': growth([50, 60]),
    },
    labels: { job: "app" },
    heardAt: [17, 30],
    silentAt: [9, 12, 35, 45],
  },
  {
    alert: "CallsFail",
    title: "refusals of the application are no failures, timeouts are",
    series: {
      'hawser_client_calls_total{job="app",kind="command",outcome="ok"}': growth([70, 100]),
      'hawser_client_calls_total{job="app",kind="command",outcome="ERR_INVALID_REQUEST"}': growth([70, 100]),
      'hawser_client_calls_total{job="app",kind="command",outcome="ERR_TIMEOUT"}': growth([20, 0], [20, 20], [30, 0]),
    },
    labels: { job: "app" },
    heardAt: [27, 40],
    silentAt: [10, 19, 22, 44, 60],
  },
  {
    alert: "SessionsExpire",
    title: "clients vanish for half an hour; before that, a thousand at once",
    series: {
      'hawser_server_sessions_ended_total{job="kv",member="a",reason="Expired"}': growth(
        [10, 0],
        [1, 1_000],
        [19, 0],
        [30, 100],
        [30, 0],
      ),
      'hawser_server_sessions_ended_total{job="kv",member="a",reason="ClientShutdown"}': growth([90, 1_000]),
    },
    labels: { job: "kv" },
    heardAt: [45, 60],
    silentAt: [9, 12, 15, 20, 25, 40, 66, 80],
  },
  {
    alert: "Overloaded",
    title: "one limit is met for twenty minutes",
    series: {
      'hawser_server_overloads_total{job="kv",member="a",limit="queriesPendingMax"}': growth([60, 0]),
      'hawser_server_overloads_total{job="kv",member="a",limit="sessionProposalsMax"}': growth(
        [10, 0],
        [20, 9],
        [30, 0],
      ),
    },
    labels: { job: "kv", member: "a", limit: "sessionProposalsMax" },
    heardAt: [17, 30],
    silentAt: [9, 12, 34, 50],
  },
  {
    alert: "SnapshotsFail",
    title: "one fails, and the next is stored a minute later",
    series: {
      ...snapshots("a", "stored", growth([10, 1], [1, 0], [49, 1])),
      ...snapshots("a", "failed", growth([10, 0], [1, 1], [49, 0])),
    },
    labels: {},
    heardAt: [],
    silentAt: [9, 11, 12, 15, 16, 17, 20, 30, 45, 59],
  },
  {
    alert: "SnapshotsFail",
    title: "all fail, until another member leads and stores one",
    series: {
      ...snapshots("a", "stored", growth([10, 1], [110, 0])),
      ...snapshots("a", "failed", growth([10, 0], [1, 1], [39, 0], [1, 1], [69, 0])),
      ...snapshots("b", "stored", growth([80, 0], [1, 1], [39, 0])),
      ...snapshots("b", "failed", growth([120, 0])),
      'hawser_server_snapshot_responsible{job="kv",member="a"}': level([80, 1], [40, 0]),
      'hawser_server_snapshot_responsible{job="kv",member="b"}': level([80, 0], [40, 1]),
    },
    labels: { job: "kv", member: "a" },
    heardAt: [20, 45, 52, 79],
    silentAt: [9, 13, 83, 100, 119],
  },
  {
    alert: "SnapshotsFail",
    title: "one of three members with snapshots of their own fails for an hour",
    series: {
      ...snapshots("a", "stored", growth([90, 1])),
      ...snapshots("a", "failed", growth([90, 0])),
      ...snapshots("b", "stored", growth([90, 1])),
      ...snapshots("b", "failed", growth([90, 0])),
      ...snapshots("c", "stored", growth([10, 1], [60, 0], [20, 1])),
      ...snapshots("c", "failed", growth([10, 0], [60, 1], [20, 0])),
      'hawser_server_snapshot_responsible{job="kv",member="c"}': level([90, 1]),
    },
    labels: { job: "kv", member: "c" },
    heardAt: [20, 45, 69],
    silentAt: [9, 13, 75, 89],
  },
  {
    alert: "StateNearsItsLimit",
    title: "the disk of one member has no byte left",
    series: {
      'hawser_server_snapshot_size_bytes{job="kv",member="a"}': level([30, 1_000]),
      'hawser_server_snapshot_limit_bytes{job="kv",member="a"}': level([30, 1e9]),
      'hawser_server_snapshot_size_bytes{job="kv",member="b"}': level([30, 1_000]),
      'hawser_server_snapshot_limit_bytes{job="kv",member="b"}': level([10, 1e9], [10, 0], [10, 1e9]),
    },
    labels: { job: "kv", member: "b" },
    heardAt: [11, 19],
    silentAt: [9, 21],
  },
  {
    alert: "KeysAreRefused",
    title: "a caller meets its rate all the time, and its room for keys once",
    series: {
      'hawser_server_shares_refused_total{job="kv",member="a",limit="requestsPerSecond"}': level([10, 1], [35, 9]),
      'hawser_server_shares_refused_total{job="kv",member="a",limit="idempotencyKeysBytesMax"}': level(
        [20, 0],
        [25, 1],
      ),
    },
    labels: { job: "kv" },
    heardAt: [21, 29],
    silentAt: [1, 19, 32],
  },
  {
    alert: "StorageFillsUp",
    title: "one member's store reaches 88 % of its limit",
    series: {
      'hawser_server_storage_size_bytes{job="kv",member="a"}': level([30, 100]),
      'hawser_server_storage_limit_bytes{job="kv",member="a"}': level([30, 1_000]),
      'hawser_server_storage_size_bytes{job="kv",member="b"}': level([10, 790], [10, 880], [10, 100]),
      'hawser_server_storage_limit_bytes{job="kv",member="b"}': level([30, 1_000]),
    },
    labels: { job: "kv", member: "b" },
    heardAt: [12, 19],
    silentAt: [9, 21],
  },
  {
    alert: "MemberDiverged",
    title: "a member has diverged, and its process is scraped until it is started again",
    series: divergence("b", "self", level([10, 0], [90, 1], [10, 0]), level([10, 0], [90, 100_000_007], [10, 0])),
    labels: { job: "kv", member: "b", subject: "self" },
    detail: "The entry is 100000007.",
    heardAt: [11, 99],
    silentAt: [9, 101],
  },
  {
    alert: "MemberDiverged",
    title: "a follower has stopped before a scrape, and its leader tells",
    series: divergence("a", "other", level([10, 0], [90, 1]), level([10, 0], [90, 7])),
    labels: { job: "kv", member: "a", subject: "other" },
    detail: "The entry is 7.",
    heardAt: [11, 68],
    silentAt: [9, 72],
  },
  {
    alert: "UpgradeIsPending",
    title: "the second member gets the new code ten minutes after the first",
    series: {
      'hawser_server_state_machine_version{job="kv",member="a",which="newest"}': level([380, 2]),
      'hawser_server_state_machine_version{job="kv",member="b",which="newest"}': level([10, 1], [370, 2]),
      'hawser_server_state_machine_version{job="kv",member="a",which="in_force"}': level([375, 1], [5, 2]),
      'hawser_server_log_applied{job="kv",member="a"}': level([380, 9]),
    },
    labels: { job: "kv" },
    heardAt: [372],
    silentAt: [365, 377],
  },
  lasting("StoreIsRetired", "retired"),
  lasting("StorageIsFull", "storage_full"),
  lasting("StorageStalls", "storage_stalls"),
  lasting("SnapshotIsMissing", "snapshot_missing"),
  lasting("CopiesAreMissing", "copies_missing"),
  lasting("LoadingStalls", "loading_stalls"),
  lasting("MemberIsMisconfigured", "name_taken", { problem: "name_taken" }),
  lasting("MemberIsMisconfigured", "led_by_stranger", { problem: "led_by_stranger" }),
  lasting("MemberIsCutOff", "no_leader"),
  {
    alert: "MemberIsCutOff",
    title: "no member leads, which is the matter of NoLeader",
    series: {
      'hawser_server_problems{job="kv",member="a",problem="no_leader"}': level([10, 1]),
      'hawser_server_leader{job="kv",member="a"}': level([10, 0]),
    },
    labels: {},
    heardAt: [],
    silentAt: [5, 9],
  },
  {
    alert: "EngineReportsTrouble",
    title: "a running member reports once; a new store is no trouble",
    series: {
      ...reports("a", "storeCreated", level([45, 1])),
      ...reports("b", "cleanupFailed", level([20, 0], [25, 1])),
    },
    labels: { job: "kv", member: "b", type: "cleanupFailed" },
    heardAt: [21, 29],
    silentAt: [1, 19, 32, 44],
  },
  {
    alert: "EngineReportsTrouble",
    title: "a member finds damage before its first scrape",
    series: reports("b", "snapshotDamaged", level([20, null], [25, 1])),
    labels: { job: "kv", member: "b", type: "snapshotDamaged" },
    heardAt: [21, 29],
    silentAt: [19, 32, 44],
  },
  {
    alert: "StateNearsItsLimit",
    title: "the state grows, and is made smaller; another service has no limit",
    series: {
      'hawser_server_snapshot_size_bytes{job="kv",member="a"}': level([10, 30_000_000], [10, 60_000_000], [10, 9_000]),
      'hawser_server_snapshot_limit_bytes{job="kv",member="a"}': level([30, 67_108_864]),
      'hawser_server_snapshot_size_bytes{job="other",member="a"}': level([30, 900_000_000]),
    },
    labels: { job: "kv", member: "a" },
    heardAt: [11, 19],
    silentAt: [9, 21],
  },
  {
    alert: "StrangersKnock",
    title: "thirty wrong keys in a minute",
    series: {
      'hawser_server_authorizations_refused_total{job="kv",member="a",reason="denied"}': growth(
        [10, 0],
        [1, 30],
        [20, 0],
      ),
      'hawser_server_authorizations_refused_total{job="kv",member="a",reason="not_owner"}': growth([31, 1]),
    },
    labels: { job: "kv", reason: "denied" },
    heardAt: [11, 15],
    silentAt: [9, 17, 30],
  },
  {
    alert: "ServerRequestsPileUp",
    title: "one session is full, and the others go on; every member has the same count",
    series: {
      'hawser_server_server_requests_pending{job="kv",member="a"}': level(
        [10, 4_000],
        [10, 10_000],
        [10, 10_007],
        [10, 9],
      ),
      'hawser_server_server_requests_pending{job="kv",member="b"}': level(
        [10, 4_000],
        [10, 10_000],
        [10, 10_005],
        [10, 9],
      ),
      'hawser_server_server_requests_pending{job="kv",member="c"}': level(
        [10, 4_000],
        [10, 10_000],
        [10, 10_006],
        [10, 9],
      ),
    },
    labels: { job: "kv" },
    heardAt: [21, 29],
    silentAt: [9, 15, 31, 39],
  },
  {
    alert: "ClientsDoNotRead",
    title: "one client is suspended for ten minutes",
    series: { 'hawser_server_send_queue_throttled{job="kv",member="a"}': level([10, 0], [10, 1], [10, 0]) },
    labels: { job: "kv", member: "a" },
    heardAt: [16, 19],
    silentAt: [9, 14, 21],
  },
  {
    alert: "MembersArePassedOver",
    title: "clients try in vain for twenty minutes, then find another member and ask no more",
    series: {
      // The member is skipped, then asked once as a test.
      'hawser_client_circuits{job="app",state="open"}': [
        ...level([10, 0]),
        ...alternating(20, 1, 0),
        ...level([30, 1]),
      ],
      'hawser_client_circuits{job="app",state="half-open"}': [
        ...level([10, 0]),
        ...alternating(20, 0, 1),
        ...level([30, 0]),
      ],
      'hawser_client_circuits{job="app",state="closed"}': level([60, 2]),
      'hawser_client_disconnections_total{job="app"}': growth([10, 0], [20, 4], [30, 0]),
    },
    labels: { job: "app" },
    heardAt: [17, 30],
    silentAt: [9, 13, 34, 59],
  },
  {
    alert: "EventLoopStandsStill",
    title: "one process of two stands still",
    series: {
      'hawser_process_event_loop_delay_seconds{job="kv",instance="a",statistic="p99"}': level(
        [10, 0.002],
        [5, 0.4],
        [5, 0],
      ),
      'hawser_process_event_loop_delay_seconds{job="kv",instance="a",statistic="max"}': level([20, 3]),
      'hawser_process_event_loop_delay_seconds{job="kv",instance="b",statistic="p99"}': level([20, 0.002]),
    },
    labels: { job: "kv", instance: "a" },
    heardAt: [12, 14],
    silentAt: [9, 10.5, 16],
  },
  listed("ServiceIsFull", "tables_full", "impaired"),
  listed("StateIsDamaged", "state_damaged", "problem"),
  listed("JobsCannotRun", "jobs_cannot_run", "problem"),
  listed("JobsCannotRun", "jobs_lack_worker", "warning"),
  listed("ProblemPersists", "snapshots_fail", "impaired"),
];

/** `hawser status` shows a problem for half an hour, and a warning all the time. */
function listed(alert: string, problem: string, severity: string): AlertScenario {
  const series = (labels: string) => `hawser_server_status_problems{job="kv",member="a",${labels}}`;
  return {
    alert,
    title: `the list of problems has ${problem}`,
    series: {
      [series('problem="backup_same_disk",severity="warning"')]: level([45, 1]),
      [series(`problem="${problem}",severity="${severity}"`)]: level([5, 0], [30, 1], [10, 0]),
    },
    labels: { job: "kv", problem },
    heardAt: [21, 34],
    silentAt: [4, 36],
  };
}

/** One of two members has a problem for half an hour, while the other one leads. */
function lasting(alert: string, problem: string, labels: AlertScenario["labels"] = {}): AlertScenario {
  return {
    alert,
    title: `one of two members has the problem ${problem}`,
    series: {
      'hawser_server_leader{job="kv",member="a"}': level([45, 1]),
      [`hawser_server_problems{job="kv",member="a",problem="${problem}"}`]: level([45, 0]),
      [`hawser_server_problems{job="kv",member="b",problem="${problem}"}`]: level([5, 0], [30, 1], [10, 0]),
    },
    labels: { job: "kv", member: "b", ...labels },
    heardAt: [21, 34],
    silentAt: [4, 36],
  };
}

function divergence(
  member: string,
  subject: string,
  count: SeriesOverTime,
  entry: SeriesOverTime,
): AlertScenario["series"] {
  const labels = `{job="kv",member="${member}",subject="${subject}"}`;
  return { [`hawser_server_divergences_total${labels}`]: count, [`hawser_server_divergence_entry${labels}`]: entry };
}

function reports(member: string, type: string, values: SeriesOverTime): Readonly<Record<string, SeriesOverTime>> {
  return { [`hawser_server_engine_reports_total{job="kv",member="${member}",type="${type}"}`]: values };
}

/** A value that stays for some minutes, followed by others. */
function level(...parts: readonly (readonly [minutes: number, value: number | null])[]): SeriesOverTime {
  return parts.flatMap(([minutes, value]) => new Array<number | null>(minutes * SCRAPES_A_MINUTE).fill(value));
}

/** A counter with the given growth per minute in each period. */
function growth(...parts: readonly (readonly [minutes: number, perMinute: number])[]): SeriesOverTime {
  let count = 0;
  return parts.flatMap(([minutes, perMinute]) =>
    Array.from({ length: minutes * SCRAPES_A_MINUTE }, () => {
      count += perMinute / SCRAPES_A_MINUTE;
      return Math.floor(count);
    }),
  );
}

function alternating(minutes: number, one: number, other: number): SeriesOverTime {
  return Array.from({ length: minutes * SCRAPES_A_MINUTE }, (_, index) => (index % 3 === 2 ? other : one));
}

function commits(
  outcome: string,
  le: string,
  values: SeriesOverTime,
  member = "a",
): Readonly<Record<string, SeriesOverTime>> {
  return {
    [`hawser_server_commit_duration_seconds_bucket{job="kv",member="${member}",${outcome},le="${le}"}`]: values,
  };
}

function snapshots(member: string, outcome: string, values: SeriesOverTime): Readonly<Record<string, SeriesOverTime>> {
  return {
    [`hawser_server_snapshot_duration_seconds_count{job="kv",member="${member}",outcome="${outcome}"}`]: values,
  };
}
