import {
  mayChangeState,
  openDirectorySource,
  readLog,
  readSnapshot,
  type SnapshotRecord,
  StateChunks,
  systemRowIn,
} from "../inspection/index.ts";
import type { Finding, SnapshotPlace } from "./findings.ts";
import type { TextSearch } from "./text-search.ts";

/** Reports what a single machine's store still holds, and which of its records contain a search text. */
export async function* surveyStore(directory: string, search: TextSearch): AsyncIterable<Finding> {
  const source = await openDirectorySource(directory);
  try {
    const { snapshot } = source;
    if (snapshot?.chunks !== undefined) yield* surveySnapshot(snapshot.chunks(), snapshot.index, search);
    let [changeCount, count, firstIndex] = [0, 0, 0];
    for await (const item of readLog(source, 1, Number.MAX_SAFE_INTEGER)) {
      if (item.type === "gone") continue;
      if (mayChangeState(item.entry)) changeCount += 1;
      if (search.isEmpty || !search.isIn(item.entry)) continue;
      count += 1;
      firstIndex ||= item.entry.index;
    }
    if (changeCount > 0) yield { type: "laterEntries", count: changeCount };
    if (count > 0) yield { type: "inEntries", count, firstIndex };
  } finally {
    await source.close();
  }
}

/** Reports a snapshot's index, and which of its records contain a search text. */
export async function* surveySnapshot(
  chunks: AsyncIterable<Uint8Array>,
  engineIndex: number,
  search: TextSearch,
): AsyncIterable<Finding> {
  const found = new Map<string, Finding & { readonly type: "inSnapshot" }>();
  let index = engineIndex;
  const state = new StateChunks();
  for await (const record of readSnapshot(chunks, engineIndex)) {
    if (record.type === "Start") index = record.appliedIndex;
    if (search.isEmpty) break;
    for (const type of placesIn(record, state, search)) {
      const { count = 0, expiresAt: former = 0 } = found.get(type) ?? {};
      const expiresAt = Math.max(former, record.type === "Key" ? record.expiresAt : 0);
      found.set(type, { type: "inSnapshot", index, record: type, count: count + 1, expiresAt });
    }
  }
  yield { type: "snapshot", index };
  yield* found.values();
}

/**
 * Where a record contains a search text. Each system table row is listed separately, because each type has its own
 * remedy.
 */
function placesIn(record: SnapshotRecord, state: StateChunks, search: TextSearch): readonly SnapshotPlace[] {
  const chunk = record.type === "State" ? state.read(record.chunk) : undefined;
  if (chunk?.type === "Part") return [];
  if (chunk?.type === "SystemRows")
    return chunk.rows.filter((row) => search.isIn(row)).map((row) => systemRowIn(row)?.type ?? "State");
  const { type, ...fields } = record;
  if (!search.isIn(chunk ? { ...chunk, type: undefined } : fields)) return [];
  return [chunk?.type === "Catalog" ? "Catalog" : type];
}
