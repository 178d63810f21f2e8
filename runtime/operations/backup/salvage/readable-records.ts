import { EngineError } from "../../../storage/engine/consensus.ts";
import { type SnapshotRecord, StateChunks } from "../../../storage/engine/inspection/index.ts";
import type { LocalSnapshot } from "../../../storage/engine/inspection/log-source.ts";
import { readSnapshotChunk } from "../../../storage/engine/log-reading.ts";
import type { SalvageObserver } from "./losses.ts";

/** Yields the records in the intact chunks of a snapshot. Throws `ERR_STORE_CORRUPT` if they make no state without the others. */
export async function* readableRecords(
  snapshot: LocalSnapshot,
  observer: SalvageObserver,
): AsyncGenerator<SnapshotRecord> {
  let last: SnapshotRecord | undefined;
  let isInGap = false;
  const endGap = (before: SnapshotRecord | undefined) => {
    if (last === undefined || !canDoWithout(last, before))
      throw new EngineError(
        "ERR_STORE_CORRUPT",
        "the damaged part of the snapshot may hold its version, its schema or data that only its state machine can read, and nothing else has a copy of those",
      );
    observer.lost({ type: "records", after: last, before });
    isInGap = false;
  };
  const chunks = snapshot.intactChunks((problem) => {
    observer.damaged(problem);
    isInGap = true;
  });
  for await (const chunk of chunks) {
    for (const record of readSnapshotChunk(chunk, snapshot.index).records) {
      // These belong to the session before them, which may be a lost one.
      if (isInGap && (record.type === "Response" || record.type === "ServerRequest")) continue;
      if (isInGap) endGap(record);
      last = record;
      yield record;
    }
  }
  if (isInGap) endGap(undefined);
}

/**
 * A restore ends all sessions, and jobs, timers, idempotency keys and rows each stand alone. So a gap must only leave the
 * catalog, which begins the tables. Only its own code can tell what another state machine's chunks mean.
 */
function canDoWithout(after: SnapshotRecord, before: SnapshotRecord | undefined): boolean {
  const reachesEnd = before === undefined || before.type === "End";
  if (after.type === "State") return isOfTables(after) && (reachesEnd || isOfTables(before));
  return !reachesEnd && (before.type !== "State" || tablesTypeOf(before) === "Catalog");
}

function isOfTables(record: SnapshotRecord): boolean {
  const type = tablesTypeOf(record);
  return type !== undefined && type !== "Part";
}

function tablesTypeOf(record: SnapshotRecord): string | undefined {
  return record.type === "State" ? new StateChunks().read(record.chunk)?.type : undefined;
}
