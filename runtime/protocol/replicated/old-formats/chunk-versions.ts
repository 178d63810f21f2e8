import type { SnapshotRecord } from "../../../../generated/log/messages.ts";
import { type LogFormat, laterFormat } from "../log-formats.ts";

/**
 * The version in which a chunk of a snapshot is encoded. A log in format 2 or 3 can have records that only a later format
 * expresses. Its state is still written by a restore, and by the followers of a leader that runs hawser 0.5.0.
 */
export function chunkVersionOf(records: readonly SnapshotRecord[], format: LogFormat): LogFormat {
  if (format >= 4) return format;
  if (records.some(needsFormat4)) return 4;
  return laterFormat(format, records.some(needsFormat3) ? 3 : 1);
}

function needsFormat4(record: SnapshotRecord): boolean {
  if (record.type === "Service") return record.keyRollback !== undefined;
  return record.type === "SkippedCall" || record.type === "Checkpoint";
}

function needsFormat3(record: SnapshotRecord): boolean {
  if (record.type === "Service") return record.format !== undefined;
  if (record.type === "Work") return record.attempts?.mayHaveRun !== undefined;
  if (record.type === "WorkEnd") return record.uncertainUpTo !== undefined;
  if (record.type === "Session" || record.type === "Key") return record.tenant !== undefined;
  return record.type === "JobRate";
}
