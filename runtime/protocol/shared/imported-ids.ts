/**
 * The number that `context.id` must exceed, so that it never collides with these ids from the keys of imported rows.
 *
 * No schema says which fields get `context.id`, and any of them may have only 32 bits. So a key far above the current
 * id, such as a timestamp or the id of another system, is ignored: skipping to it would make working commands fail. A
 * dense run of keys is followed past that limit, because stopping within the run would cause a collision at once.
 */
export function lastIdAbove(lastId: number, ids: readonly number[]): number {
  // If a service's ids have outgrown an integer type, the service stores them in no field of that type.
  const limit = lastId < 2 ** 31 ? 2 ** 30 : lastId < 2 ** 32 ? 3 * 2 ** 30 : IMPORTED_ID_MAX;
  let last = lastId;
  for (const id of Float64Array.from(ids).sort()) if (id > last && (id <= limit || id - last <= RUN_GAP_MAX)) last = id;
  return last;
}

/** Ids are safe integers, and half of those stay free for the service. */
export const IMPORTED_ID_MAX: number = 2 ** 52;

const RUN_GAP_MAX = 1_000;
