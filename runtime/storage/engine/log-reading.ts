import { decodeLogMessage, decodeSnapshotMessage } from "../../../generated/log/codec.ts";
import type { SnapshotChunk } from "../../../generated/log/messages.ts";
import { logFormatOf } from "../../protocol/replicated/entry-format.ts";
import type { AppliedEntry } from "../../protocol/replicated/replicated-state.ts";
import { isBytes } from "../../protocol/shared/own-bytes.ts";
import { describe } from "../../shared/shell/check-options.ts";
import { WireError } from "../../wire/index.ts";
import { EngineError, type Entry } from "./consensus.ts";
import { untransferable } from "./untransferable.ts";

/** Whether an entry only takes up an index, like Raft's no-op. The server never proposes such an entry. */
export function isEmptyEntry({ payload }: Entry): boolean {
  return payload.length === 0;
}

/** Throws an `EngineError` unless an engine may deliver this entry after the entry or snapshot `lastIndex`. */
export function checkDelivery({ index, payload }: Entry, lastIndex: number): void {
  if (!Number.isSafeInteger(index) || index <= lastIndex) {
    const rule = `its index must be a whole number above ${lastIndex}, because each entry comes once and in order`;
    throw new EngineError("ERR_STORE_CORRUPT", `the engine has delivered entry ${describe(index)}, but ${rule}`);
  }
  if (!isBytes(payload)) {
    const rule = "its payload must be a Uint8Array, which is empty for a no-op";
    throw new EngineError("ERR_STORE_CORRUPT", `the engine has delivered entry ${index}, but ${rule}`);
  }
}

/**
 * Decodes a log entry. `indexBase` is added to the engine's index. Throws an `EngineError` with `ERR_STORE_VERSION` if a
 * newer hawser has written the entry, and with `ERR_STORE_CORRUPT` if no hawser has.
 */
export function readLogEntry({ index, payload }: Entry, indexBase = 0): AppliedEntry {
  try {
    const { version, message } = decodeLogMessage(untransferable(payload));
    const { proposedAt, records, check, service, epoch, decisions, seed, skips, ahead, unbuiltIndexes } = message;
    const format = logFormatOf(version);
    return {
      index: indexBase + index,
      proposedAt,
      records,
      format,
      check,
      service,
      epoch,
      decisions,
      seed,
      skips,
      ahead,
      unbuiltIndexes,
      wallClock: message.wallClock,
    };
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
  if (!(error instanceof WireError)) return error;
  if (error.code !== "ERR_WIRE_UNSUPPORTED_VERSION") {
    const problem = `${what} is damaged, or was not written by hawser: ${error.message}`;
    return new EngineError("ERR_STORE_CORRUPT", problem, { cause: error });
  }
  const message = `${what} was written by a newer hawser in an unknown format: use that version`;
  return new EngineError("ERR_STORE_VERSION", message, { cause: error });
}
