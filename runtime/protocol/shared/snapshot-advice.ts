/** What to do if a stop has no time for its snapshot. */
export const MORE_TIME_TO_STOP =
  "raise STOP_SNAPSHOT_TIMEOUT_MS (limits.stopSnapshotTimeoutMs), or POST /api/snapshot before the stop, while no client is connected";

/** Follows the advice to stop the former code cleanly, which helps only if that stop stores a snapshot. */
export const STOP_NEEDS_SNAPSHOT: string = `That stop must store a snapshot: if it logs snapshotFailed, fix that cause first, and if it logs only snapshotSkipped, ${MORE_TIME_TO_STOP}`;

export const ROLL_BACK_COMMAND = "stop all members, and run the newer release's program with --roll-back";

/** What to do if no member has a snapshot that fits the log in etcd. */
export const RESTORE_CLUSTER: string =
  "If etcd was restored, or all members have lost their disks, stop all members and fill a new ETCD_PREFIX: " +
  "with hawser restore ARCHIVE from the archive of BACKUP_TO, or with hawser restore SNAPSHOTS from any member's directory. " +
  "AUTO_RESTORE also needs a new prefix, because it never replaces a log. See docs/operating/backups.md#recovery";
