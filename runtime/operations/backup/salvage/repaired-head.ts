import type { SnapshotRecord } from "../../../../generated/log/messages.ts";
import { gapToClock } from "../../../protocol/replicated/clock-ids.ts";

/**
 * Makes the records before the state machine's own chunks safe to restore, after some of them were lost. A job may name a lost
 * session as its holder, because a restore takes all jobs back.
 */
export function repairedHead(head: readonly SnapshotRecord[], nowUnixMs: number): readonly SnapshotRecord[] {
  // The sessions of a retired store could continue, and would repeat the commands whose answers are lost.
  const records = head.map((record) => (record.type === "Service" ? { ...record, isRetired: false } : record));
  if (records.some(({ type }) => type === "WorkEnd")) return records;
  const afterJobs = records.findIndex(({ type }) => type === "Timer" || type === "Key" || type === "SkippedCall");
  const end: SnapshotRecord = { type: "WorkEnd", lastWorkId: unusedJobId(records, nowUnixMs) };
  return records.toSpliced(afterJobs < 0 ? records.length : afterJobs, 0, end);
}

/** Finished and lost jobs may have had higher ids than the remaining ones, so the ids continue from the clock. */
function unusedJobId(records: readonly SnapshotRecord[], nowUnixMs: number): number {
  let [knownId, previousUnixMs] = [0, 0];
  for (const record of records) {
    if (record.type === "Service") previousUnixMs = record.newestAt;
    else if (record.type === "Work") knownId = Math.max(knownId, record.workId);
    else if (record.type === "KeyPrefix") knownId = Math.max(knownId, record.afterWorkId);
  }
  return knownId + gapToClock(knownId, { epoch: 0, wallUnixMs: Math.max(nowUnixMs, previousUnixMs), previousUnixMs });
}
