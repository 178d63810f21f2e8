import type { LogRecord, SnapshotRecord } from "../../../../generated/log/messages.ts";
import type { AppliedEntry } from "../../../protocol/replicated/replicated-state.ts";
import { isEmptyEntry, readLogEntry, readSnapshotChunk } from "../log-reading.ts";
import { chunksWithoutRows, type LogSource, NoStoreError } from "./log-source.ts";

export type { LogRecord, SnapshotRecord };

/** An item read from a store. Indexes are those that the state machine and the events use. */
export type LogItem =
  | { readonly type: "entry"; readonly term: number; readonly entry: AppliedEntry }
  /** The store lacks these entries, because a snapshot has replaced them. */
  | { readonly type: "gone"; readonly from: number; readonly to: number };

/** Yields the entries from `from` to `to`, up to the newest one at the time of opening. Throws `EngineError`. */
export async function* readLog(source: LogSource, from: number, to: number): AsyncIterable<LogItem> {
  const base = await indexBaseOf(source);
  const last = Math.min(source.lastIndex, to - base);
  let next = from;
  while (next <= base + last) {
    const entries = (await source.entriesFrom(Math.max(next - base, 1))).filter(({ index }) => index <= last);
    if (entries.length === 0) break;
    for (const stored of entries) {
      const index = base + stored.index;
      if (index > next) yield { type: "gone", from: next, to: index - 1 };
      if (!isEmptyEntry(stored)) yield { type: "entry", term: stored.term, entry: readLogEntry(stored, base) };
      next = index + 1;
    }
  }
  if (next <= base + last) yield { type: "gone", from: next, to: base + last };
}

/** Yields the records of the snapshot's chunks. Throws `EngineError`. */
export async function* readSnapshot(chunks: AsyncIterable<Uint8Array>, index: number): AsyncIterable<SnapshotRecord> {
  for await (const chunk of chunks) yield* readSnapshotChunk(chunk, index).records;
}

/** Whether there is a store with more than an unfinished restore. */
export async function hasData(open: () => Promise<LogSource>): Promise<boolean> {
  const source = await open().catch((error) => (error instanceof NoStoreError ? undefined : Promise.reject(error)));
  try {
    if (source === undefined || source.snapshot !== undefined) return source !== undefined;
    const first = (await source.entriesFrom(1)).find((entry) => !isEmptyEntry(entry));
    return first !== undefined && readLogEntry(first).service?.[0]?.type !== "Restoring";
  } finally {
    await source?.close();
  }
}

/**
 * Whether an entry can change the state. Other entries carry only checks and limits, and can follow the snapshot of a
 * clean shutdown.
 */
export function mayChangeState({ records, service = [] }: Pick<AppliedEntry, "records" | "service">): boolean {
  return records.length > 0 || service.some(({ type }) => ["Wake", "Version", "EndSessions", "Format"].includes(type));
}

/** A restored store continues the indexes of its backup, while its engine counts from 1. */
async function indexBaseOf(source: LogSource): Promise<number> {
  const { snapshot } = source;
  const chunks = chunksWithoutRows(snapshot);
  if (snapshot !== undefined && chunks !== undefined) {
    for await (const start of readSnapshot(chunks, snapshot.index)) {
      if (start.type === "Start") return start.appliedIndex - snapshot.index;
    }
  }
  // The snapshot may be on a member's disk. Then the index in an entry's check reveals the base, because a leader
  // checks up to the entry before the one that it proposes.
  const entries = (await source.entriesFrom(Math.max(source.lastIndex, 1))).filter((entry) => !isEmptyEntry(entry));
  return Math.max(0, ...entries.map((entry) => (readLogEntry(entry).check?.index ?? 0) + 1 - entry.index));
}
