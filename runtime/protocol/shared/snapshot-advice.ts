/** What to do if a stop has no time for its snapshot. */
export const MORE_TIME_TO_STOP =
  "raise STOP_SNAPSHOT_TIMEOUT_MS (limits.stopSnapshotTimeoutMs), or POST /api/snapshot before the stop, while no client is connected";

/** Follows the advice to stop the former code cleanly, which helps only if that stop stores a snapshot. */
export const STOP_NEEDS_SNAPSHOT: string = `That stop must store a snapshot: if it logs snapshotFailed, fix that cause first, and if it logs only snapshotSkipped, ${MORE_TIME_TO_STOP}`;

export const ROLL_BACK_COMMAND = "stop all members, and run the newer release's program with --roll-back";
