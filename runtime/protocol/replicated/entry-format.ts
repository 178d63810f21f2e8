import { encodeSnapshotMessage } from "../../../generated/log/codec.ts";
import type { SnapshotRecord } from "../../../generated/log/messages.ts";
import type { LogFormat } from "./log-formats.ts";
import { chunkVersionOf } from "./old-formats/chunk-versions.ts";

/** Encodes a chunk of the snapshot of a log in the given format. */
export function encodeChunk(records: readonly SnapshotRecord[], format: LogFormat): Uint8Array {
  return encodeSnapshotMessage({ type: "SnapshotChunk", records }, chunkVersionOf(records, format));
}

/** The lowest log format that can contain a frame of this version. */
export function logFormatOf(frameVersion: number): LogFormat {
  return frameVersion === 1 ? 1 : 2;
}
