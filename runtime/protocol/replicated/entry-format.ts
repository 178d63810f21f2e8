import { encodeLogMessage, encodeSnapshotMessage } from "../../../generated/log/codec.ts";
import type { LogEntry, LogRecord, ServiceRecord, SnapshotRecord } from "../../../generated/log/messages.ts";
import { hasTenantsAndIdGaps } from "./format-features.ts";
import { type LogFormat, laterFormat } from "./log-formats.ts";

/**
 * Encodes an entry of a log in the given format. In format 2, an entry with something that only format 3 can express is
 * written in that format, and the log stays in format 2. So a member that lacks format 3 can use the store again once a
 * snapshot has replaced the entry.
 */
export function encodeEntry(entry: LogEntry, format: LogFormat): Uint8Array {
  const needsFormat3 =
    !hasTenantsAndIdGaps(format) &&
    (entry.service?.some(isServiceRecordOfFormat3) || entry.records.some(isRecordOfFormat3));
  // Only a strict version has seeds, and every member that can run one reads format 4.
  const needsFormat4 =
    entry.seed !== undefined ||
    entry.ahead !== undefined ||
    entry.unbuiltIndexes !== undefined ||
    entry.service?.some(isServiceRecordOfFormat4);
  const contentFormat = entry.wallClock !== undefined ? 5 : needsFormat4 ? 4 : 1;
  const frameVersion = laterFormat(needsFormat3 ? 3 : format, contentFormat);
  // An earlier format cannot name the format that an upgrade switches to.
  const change = entry.service?.findLast((record) => record.type === "Format");
  return encodeLogMessage(entry, change ? laterFormat(frameVersion, change.format as LogFormat) : frameVersion);
}

/** Encodes a chunk of a snapshot. Like an entry, a chunk is written in a later format only if its content needs that format. */
export function encodeChunk(records: readonly SnapshotRecord[], format: LogFormat): Uint8Array {
  const needsFormat3 = !hasTenantsAndIdGaps(format) && records.some(isSnapshotRecordOfFormat3);
  const needsFormat4 = records.some(isSnapshotRecordOfFormat4);
  const frameVersion = laterFormat(needsFormat3 ? 3 : format, needsFormat4 ? 4 : 1);
  return encodeSnapshotMessage({ type: "SnapshotChunk", records }, frameVersion);
}

/** The lowest log format that can contain a frame of this version. */
export function logFormatOf(frameVersion: number): LogFormat {
  return frameVersion === 1 ? 1 : 2;
}

function isServiceRecordOfFormat4(record: ServiceRecord): boolean {
  return record.type === "Version" ? record.isInBatches !== undefined : record.type === "ClearSkipped";
}

function isSnapshotRecordOfFormat4(record: SnapshotRecord): boolean {
  if (record.type === "Service") return record.keyRollback !== undefined;
  return record.type === "SkippedCall" || record.type === "Checkpoint";
}

function isServiceRecordOfFormat3(record: ServiceRecord): boolean {
  return record.type === "Version"
    ? record.mode !== undefined
    : record.type === "SkipIds" || record.type === "SkipUsedIds" || record.type === "Format";
}

function isSnapshotRecordOfFormat3(record: SnapshotRecord): boolean {
  if (record.type === "Service") return record.format !== undefined;
  if (record.type === "Work") return record.attempts?.mayHaveRun !== undefined;
  if (record.type === "WorkEnd") return record.uncertainUpTo !== undefined;
  if (record.type === "Session" || record.type === "Key") return record.tenant !== undefined;
  return record.type === "JobRate";
}

function isRecordOfFormat3(record: LogRecord): boolean {
  if (record.type === "CreateSession") return record.tenant !== undefined;
  return record.type === "Commands" && (record.canPostpone !== undefined || record.key?.tenant !== undefined);
}
