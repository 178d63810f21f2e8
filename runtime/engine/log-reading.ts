import { decodeLogMessage, decodeSnapshotMessage } from "../../generated/log/codec.ts";
import type { SnapshotChunk } from "../../generated/log/messages.ts";
import { logFormatOf } from "../protocol/replicated/entry-format.ts";
import type { AppliedEntry } from "../protocol/replicated/replicated-state.ts";
import { WireError } from "../wire/index.ts";
import { EngineError, type Entry } from "./consensus.ts";
import { untransferable } from "./untransferable.ts";

/**
 * Decodes a log entry. `indexBase` is added to the engine's index. Throws an `EngineError` with `ERR_STORE_VERSION` if a
 * newer hawser has written the entry.
 */
export function readLogEntry({ index, payload }: Entry, indexBase = 0): AppliedEntry {
  try {
    const { version, message } = decodeLogMessage(untransferable(payload));
    const { proposedAt, records, check, service, epoch, decisions } = message;
    const format = logFormatOf(version);
    return { index: indexBase + index, proposedAt, records, format, check, service, epoch, decisions };
  } catch (error) {
    throw explained(error, `entry ${index} of the log`);
  }
}

/** Decodes a chunk of the snapshot of entry `index`. Throws the same errors as `readLogEntry`. */
export function readSnapshotChunk(chunk: Uint8Array, index: number): SnapshotChunk {
  try {
    return decodeSnapshotMessage(untransferable(chunk)).message;
  } catch (error) {
    throw explained(error, `the snapshot of entry ${index}`);
  }
}

/** The engines have checked the bytes, so an unknown version is not damage. */
function explained(error: unknown, what: string): unknown {
  if (!(error instanceof WireError) || error.code !== "ERR_WIRE_UNSUPPORTED_VERSION") return error;
  const message = `${what} was written by a newer hawser in an unknown format: use that version`;
  return new EngineError("ERR_STORE_VERSION", message, { cause: error });
}
