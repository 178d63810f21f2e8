/** Limits of the engine on etcd. */
export class EtcdLimits {
  /**
   * Longest answer that the engine accepts from etcd: several pages of the log, and many entries of the greatest
   * length.
   */
  readonly etcdResponseBytesMax: number = 64 * MiB;
  /**
   * How long calls over a connection may go unanswered before the engine closes it. This is longer than a member of
   * etcd takes to restart.
   */
  readonly etcdSilenceMaxMs: number = 2_000;
  /** Time limit for checking a password, which etcd does slowly on purpose. */
  readonly etcdAuthenticationTimeoutMs: number = 5_000;
  /** How long a server's start waits for etcd, or for a snapshot that it cannot get, before the start fails. */
  readonly etcdStartTimeoutMs: number = 30_000;
  /**
   * Time limit for one request while the server starts, and while it stores or loads a snapshot. Requests for the log
   * have shorter limits.
   */
  readonly etcdRequestTimeoutMs: number = 5_000;
  /**
   * How long the engine repeats a request for a snapshot while etcd does not answer. This is longer than replacing a
   * member takes.
   */
  readonly etcdPatienceMs: number = 20_000;
  /**
   * Default of the engine's `electionTimeoutMs`, for which members wait for a silent leader. This is longer than etcd
   * usually takes to change its own leader.
   */
  readonly etcdElectionTimeoutMs: number = 1_000;
  /** Default of the engine's `storageQuotaBytes`, which is etcd's own default. */
  readonly etcdStorageQuotaBytes: number = 2 * 1024 * MiB;
  /** Time between two checks of the size of etcd's store. */
  readonly etcdStorageCheckIntervalMs: number = 10_000;
  /** @internal A server warns if etcd's store grows steadily, and would reach its quota within this time. */
  readonly etcdQuotaWarningMs: number = 3_600_000;
  /** How long etcd keeps earlier versions of keys. A member that was away for less time need not load the log again. */
  readonly etcdHistoryMs: number = 300_000;
  /** Greatest total length of a snapshot in etcd. Longer ones would soon fill its store and its caches. */
  readonly etcdSnapshotBytesMax: number = 64 * MiB;
  /** Longest chunk of a snapshot in etcd. This leaves room below the limit of 1.5 MiB for one request. */
  readonly etcdChunkBytesMax: number = 1 * MiB + 256 * KiB;
  /**
   * Number of keys that one request deletes after a snapshot. A small number keeps the deletion of a long log from
   * delaying proposals.
   */
  readonly etcdDeletionsMax: number = 1_000;
  /**
   * Time between the leader's checks of the members' local snapshots, after which it deletes entries. Each member
   * checks its own file and its free space at the same interval.
   */
  readonly etcdCutIntervalMs: number = 5_000;
  /** How long the log keeps the entries after a snapshot that a member is fetching from another one. */
  readonly etcdFetchPatienceMs: number = 600_000;
  /** How long the connection over which a member fetches a snapshot may be silent. */
  readonly etcdFetchSilenceMaxMs: number = 10_000;
  /** @internal How long a member keeps an old checkpoint after the last request of a member that fetches it. */
  readonly etcdCheckpointLeaseMs: number = 30_000;
  /** @internal The part of etcd's quota that members with checkpoints let the log take, for a member that is behind. */
  readonly etcdLagQuotaFraction: number = 1 / 8;
  /** Pause before a member tries again to record its own snapshot in etcd, or to find that of another member. */
  readonly etcdCopyRetryMs: number = 1_000;
  /** No effect: the engine appends one entry at a time. The name remains for programs that set it. */
  readonly etcdAppendEntriesMax: number = 64;
  /**
   * Time after which an attempt at a transaction of the log is repeated at another member. etcd itself needs 7 s to
   * give up a request that was lost with its leader.
   */
  readonly etcdAttemptTimeoutMs: number = 500;
  /** How long the engine repeats the same append, barrier or claim before it fails. */
  readonly etcdSettleTimeoutMs: number = 5_000;
  /** Pause between a failed attempt and the next. */
  readonly etcdRetryPauseMs: number = 50;
  /**
   * How long a watch may be silent before the engine requests a progress notification, and the time between two such
   * requests.
   */
  readonly etcdProgressIntervalMs: number = 300;
  /** How long a watch may be silent before the engine replaces it: three requests without an answer. */
  readonly etcdWatchSilenceMaxMs: number = 1_200;
  /** Length of one page when the engine loads the log, in bytes. */
  readonly etcdPageBytes: number = 4 * MiB;
  /** Greatest number of entries in one page. */
  readonly etcdPageEntriesMax: number = 1_024;
}

const KiB = 1024;
const MiB = 1024 * KiB;

export const limits: EtcdLimits = new EtcdLimits();
