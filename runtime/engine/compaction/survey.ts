import type { AppliedEntry } from "../../protocol/replicated/replicated-state.ts";
import { openDirectorySource, readLog, readSnapshot } from "../inspection/index.ts";
import type { Finding } from "./findings.ts";
import type { TextSearch } from "./text-search.ts";

/** Says what the store of one machine still has, and which of its records have a text. */
export async function* surveyStore(directory: string, search: TextSearch): AsyncIterable<Finding> {
  const source = await openDirectorySource(directory);
  try {
    const { snapshot } = source;
    if (snapshot?.chunks !== undefined) yield* surveySnapshot(snapshot.chunks(), snapshot.index, search);
    let [changeCount, count, firstIndex] = [0, 0, 0];
    for await (const item of readLog(source, 1, Number.MAX_SAFE_INTEGER)) {
      if (item.type === "gone") continue;
      if (mayDeleteRows(item.entry)) changeCount += 1;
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

/** Says of which entry a snapshot is, and which of its records have a text. */
export async function* surveySnapshot(
  chunks: AsyncIterable<Uint8Array>,
  engineIndex: number,
  search: TextSearch,
): AsyncIterable<Finding> {
  const found = new Map<string, Finding & { readonly type: "inSnapshot" }>();
  let index = engineIndex;
  for await (const { type, ...fields } of readSnapshot(chunks, engineIndex)) {
    if ("appliedIndex" in fields) index = fields.appliedIndex;
    if (search.isEmpty) break;
    if (!search.isIn(fields)) continue;
    const { count = 0, expiresAt: former = 0 } = found.get(type) ?? {};
    const expiresAt = Math.max(former, "expiresAt" in fields ? fields.expiresAt : 0);
    found.set(type, { type: "inSnapshot", index, record: type, count: count + 1, expiresAt });
  }
  yield { type: "snapshot", index };
  yield* found.values();
}

/** Other entries carry only checks and limits. They can follow the snapshot of a good stop. */
function mayDeleteRows({ records, service = [] }: AppliedEntry): boolean {
  return (
    records.length > 0 || service.some(({ type }) => type === "Wake" || type === "Version" || type === "EndSessions")
  );
}
