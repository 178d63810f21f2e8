import type { Owner } from "../../../generated/archive-owner/messages.ts";
import type { Archive } from "./archive.ts";
import { liveWriters, type OwnerRecord } from "./history/ownership.ts";
import { readView } from "./read-tree.ts";

/**
 * Records a restored store as the archive's owner. A restore calls this just before it takes effect, so that a kill leaves
 * an empty store, which is restored again, and never a filled one that may not start.
 */
export type TakeOver = (
  store: Pick<Owner, "storeId" | "index" | "epoch" | "restoreIndex" | "restoredEpoch">,
) => Promise<void>;

/** The result rejects if another store has replaced the record `before` meanwhile. */
export function takingOver(archive: Archive, before: OwnerRecord, deployment: string): TakeOver {
  // A restore that starts over calls the result again, and must then replace the record of its own earlier attempt.
  let record = before;
  return async (store) => {
    const deposed = liveWriters((await readView(archive)).tree);
    record = await archive.replaceOwner(record, { ...store, deployment, deposed });
  };
}
