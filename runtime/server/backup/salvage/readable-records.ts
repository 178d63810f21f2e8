import { EngineError } from "../../../engine/consensus.ts";
import { type SnapshotRecord, StateChunks } from "../../../engine/inspection/index.ts";
import type { LocalSnapshot } from "../../../engine/inspection/log-source.ts";
import { readSnapshotChunk } from "../../../engine/log-reading.ts";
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
        "the rest of the snapshot cannot be loaded without its damaged part, which may hold sessions, the last id of a job or the schema, so restore a backup",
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
      if (isInGap) endGap(record);
      last = record;
      yield record;
    }
  }
  if (isInGap) endGap(undefined);
}

/**
 * Jobs, timers, idempotency keys and rows each stand alone. A gap anywhere else may have held sessions that jobs refer to, the
 * last id of a job, or the catalog. Only its own code can tell what another state machine's chunks mean.
 */
function canDoWithout(after: SnapshotRecord, before: SnapshotRecord | undefined): boolean {
  if (after.type === "Work") return before?.type === "Work";
  if (after.type === "Timer" || after.type === "Key") return before?.type === "Timer" || before?.type === "Key";
  return isOfTables(after) && (before === undefined || before.type === "End" || isOfTables(before));
}

function isOfTables(record: SnapshotRecord): boolean {
  const message = record.type === "State" ? new StateChunks().read(record.chunk) : undefined;
  return message !== undefined && message.type !== "Part";
}
