import type { SnapshotRecord } from "../../../generated/log/messages.ts";
import { limits } from "../../protocol/server/limits.ts";

/** How a restore has repaired a backup whose time was ahead of the clock. */
export interface TimeRepair {
  /** By how much the service's time went back. */
  readonly backMs: number;
  /**
   * Whether timers, jobs and idempotency keys went back with the service's time and so keep their remaining time. Otherwise
   * they keep their dates.
   */
  readonly movesDeadlines: boolean;
}

/**
 * Decides how to repair the time of a backup whose last entry has the time `newestUnixMs`. Deadlines move only if the clock
 * that took the backup agrees that the service's time was far ahead. Otherwise the wrong clock may be this machine's, and
 * timers would fire early.
 */
export function timeRepair(newestUnixMs: number, takenAtUnixMs: number, nowUnixMs: number): TimeRepair | undefined {
  const backMs = newestUnixMs - nowUnixMs;
  if (backMs <= limits.clockStepMaxMs) return undefined;
  return { backMs, movesDeadlines: Math.min(backMs, newestUnixMs - takenAtUnixMs) > limits.clockCatchUpMaxMs };
}

/** A record as the restored store gets it. */
export function repaired(record: SnapshotRecord, repair: TimeRepair | undefined): SnapshotRecord {
  if (repair === undefined) return record;
  const back = (unixMs: number) => unixMs - repair.backMs;
  if (record.type === "Service") return { ...record, newestAt: back(record.newestAt) };
  if (!repair.movesDeadlines) return record;
  if (record.type === "Timer") return { ...record, at: back(record.at) };
  if (record.type === "Key") return { ...record, expiresAt: back(record.expiresAt) };
  if (record.type !== "Work" || record.attempts?.until === undefined) return record;
  return { ...record, attempts: { ...record.attempts, until: back(record.attempts.until) } };
}
