/** Limits of a member: batches, snapshots, upgrades and shutdown. */
export class MemberLimits {
  /** Bytes of the records in one log entry, even if more records wait. 1 MiB suits the store of every engine. */
  readonly batchBytesMax: number = 1 * MiB;
  /**
   * Number of commands at which a log entry is proposed even if more commands wait. This bounds the time to apply one
   * entry.
   */
  readonly batchRecordsMax: number = 1024;
  /**
   * How long a record waits for others from the same turn of the event loop. A turn takes longer only when thousands of
   * clients connect at once.
   */
  readonly batchWaitMaxMs: number = 5;
  /**
   * How long the acknowledgement of a server request waits for the next log entry before it gets one of its own. If the
   * leader fails meanwhile, the next one sends the request again.
   */
  readonly acknowledgementWaitMaxMs: number = 20;
  /**
   * Bytes of records that may wait to be proposed. Further commands are refused (in version 1: dropped), and clients
   * send them again.
   */
  readonly proposalQueueBytesMax: number = 64 * MiB;
  /** Number of log entries after which the server takes a snapshot. This bounds the time of a restart. */
  readonly snapshotEntries: number = 10_000;
  /**
   * On one machine, a state of n times this size gets a snapshot only after n times `snapshotEntries`, unless the
   * server has the option `snapshotEntries`. Otherwise the snapshot cost per entry would grow with the state.
   */
  readonly snapshotStretchBytes: number = 4 * MiB;
  /** Greatest factor by which a large state raises `snapshotEntries` and `snapshotBytes`. */
  readonly snapshotStretchMax: number = 100;
  /**
   * Bytes of log entries after which the server takes a snapshot; on one machine a larger state raises this to its own size,
   * unless the server has the option `snapshotBytes`. This bounds the size of the store.
   */
  readonly snapshotBytes: number = 64 * MiB;
  /**
   * @internal With the state on disk, the changes of rows, index entries and keys after which the server takes a snapshot.
   * This bounds the time of a start after a kill.
   */
  readonly checkpointChanges: number = 200_000;
  /** @internal The same for the bytes of log entries. */
  readonly checkpointLogBytes: number = 4 * MiB;
  /** A leader that is idle for this time, or at most twice as long, adds an entry with the check of its last outcomes. */
  readonly lastCheckAfterMs: number = 50;
  /** How often the leader of a cluster checks whether another member has diverged. */
  readonly readNotesEveryMs: number = 1_000;
  /**
   * @internal How long one client's commands wait, in order, for a migration. After that, those that use a locked table
   * fail with the cause `"Migrating"`, and the others proceed. This is below the default timeout of a call.
   */
  readonly migrationWaitMaxMs: number = 30_000;
  /** Default of how long an upgrade waits for the answers of all members. */
  readonly rollCallTimeoutMs: number = 30_000;
  /**
   * How long a follower waits to catch up with the log before it passes its queries over HTTP on to the leader. A healthy one
   * needs the time of one commit. After the same time a leader passes them to its queue of clients' queries.
   */
  readonly followerWaitMaxMs: number = 100;
  /** Default of how long a leadership transfer looks for a member to take over. */
  readonly leadershipMoveTimeoutMs: number = 5_000;
  /** @internal How long commands wait for a member that was invited to lead. A healthy member needs the time of two commits. */
  readonly invitationTimeoutMs: number = 1_000;
  /** How long a stopping server waits for its last snapshot. */
  readonly stopSnapshotTimeoutMs: number = 20_000;
  /** How long a stopping leader waits for its last snapshot if that delays the handover to another running member. */
  readonly handOverSnapshotTimeoutMs: number = 200;
  /** @internal The processor time after which a call of a handler counts as endless. The server then ends it. */
  readonly handlerCpuMsMax: number = 5_000;
  /** How long a stopping server waits until all proposed commands are applied and answered. */
  readonly drainTimeoutMs: number = 5_000;
  /**
   * How long a stopping leader waits to learn its successor, if it has clients of version 1. A change of leaders takes
   * a tenth of this, and zio-raft's clients depend on being told the new leader.
   */
  readonly handOverTimeoutMs: number = 2_000;
  /**
   * How long a stopping leader waits to learn its successor if no client speaks version 1. Newer clients find the
   * leader by themselves, so naming it only saves time.
   */
  readonly handOverShortTimeoutMs: number = 500;
}

const KiB = 1024;
const MiB = 1024 * KiB;

export const limits: MemberLimits = new MemberLimits();
