import { decodeLogMessage, encodeLogMessage } from "../../../generated/log/codec.ts";
import type { Point } from "./names.ts";

/** An applied entry of the log. */
export interface ShippedEntry extends Point {
  readonly epochBefore: number;
  readonly payload: Uint8Array;
}

/**
 * Returns `entry`, preceded by an entry without effect for each index that the engine has skipped before it.
 * Returns `undefined` if the gap is too long for that.
 *
 * An archive numbers its entries by their position, and a restore must give each one its original index, because
 * outcomes depend on it. The added entries have the epoch of `entry`: in the epoch before, a copy of the store may have
 * real entries at those indexes.
 */
export function withGapFilled(entry: ShippedEntry, gapLength: number): readonly ShippedEntry[] | undefined {
  if (gapLength === 0) return [entry];
  if (gapLength > GAP_ENTRIES_MAX) return undefined;
  const { epoch, atUnixMs } = entry;
  const filler = encodeLogMessage(
    { type: "LogEntry", proposedAt: atUnixMs, records: [], epoch: epoch || undefined },
    2,
  );
  return Array.from({ length: gapLength + 1 }, (_, position) => ({
    index: entry.index - gapLength + position,
    epoch,
    atUnixMs,
    epochBefore: position === 0 ? entry.epochBefore : epoch,
    payload: position === gapLength ? entry.payload : filler,
  }));
}

/** A restore must not retire its store. The rest of that entry is archived, because the moved store continues after it. */
export function withoutRetirement(payload: Uint8Array): Uint8Array {
  const { version, message } = decodeLogMessage(payload);
  const service = message.service?.filter(({ type }) => type !== "Retire");
  return encodeLogMessage({ ...message, service }, version);
}

/** The entries for a gap of this length fit into one file of the archive. */
const GAP_ENTRIES_MAX = 10_000;
