import { ReplicatedLimits } from "../replicated/limits.ts";
import type { LoggedValues } from "../replicated/logged-limits.ts";

export interface DiskSizes {
  readonly freeBytes: number;
  /** The files of the last checkpoint. */
  readonly fileBytes: number;
  /** The rows and the idempotency keys, as their limits count them. */
  readonly rowBytes: number;
  readonly keyBytes: number;
}

/**
 * Derives the limits of tables and idempotency keys from the free space of a member's disk. They reach the other members
 * through the log, like those of `HeapBudget`.
 *
 * Tables stop growing while a reserve is still free, because deleting rows needs space too: for the log, and for the files
 * that compaction writes before it frees the old ones. Keys go on, because a deletion may have one.
 */
export class DiskBudget {
  #sizes: DiskSizes | undefined;
  #tablesBytesMax = Number.POSITIVE_INFINITY;
  #keysBytesMax = 0;

  /** The space that the state may still take; negative within the reserve. */
  get roomBytes(): number {
    return this.#sizes === undefined ? Number.POSITIVE_INFINITY : this.#sizes.freeBytes - reserveOf(this.#sizes);
  }

  update(sizes: DiskSizes): void {
    const { freeBytes, fileBytes, rowBytes, keyBytes } = sizes;
    const wasFull = this.roomBytes <= 0;
    this.#sizes = sizes;
    // New rows may compress worse than the present ones, and files hold deleted rows for a while.
    const ratio = Math.min(RATIO_MAX, Math.max(1, fileBytes / (rowBytes + keyBytes + 1)));
    const room = this.roomBytes / ratio;
    const granted = this.#tablesBytesMax - rowBytes;
    const isExhausted = freeBytes < RESERVE_MIN_BYTES / 2 + reserveOf(sizes) / 16;
    // Each change is a record in the log, so the limits move in steps. On a full disk, new rows may replace deleted ones.
    if (room <= 0 ? !wasFull || isExhausted || granted < 0 : !isNear(granted, room))
      this.#tablesBytesMax = rowBytes + Math.max(0, Math.floor(room));
    // This limit decides each owner's quota, so it follows the disk's size and not its free space.
    const capacity = Math.max(DEFAULTS.idempotencyKeysBytesMax, fileBytes + freeBytes);
    if (!isNear(this.#keysBytesMax, capacity)) this.#keysBytesMax = capacity;
  }

  /**
   * The disk can lower any limit, but raises only those that the operator has not set. It raises none while a member in
   * memory may still be able to follow.
   */
  limitsFrom(own: LoggedValues, isSet: (name: DiskLimit) => boolean, areAllOnDisk: boolean): LoggedValues {
    if (this.#sizes === undefined) return own;
    const { rowBytes, keyBytes } = this.#sizes;
    const most = (name: DiskLimit, size: number) =>
      !isSet(name) && (areAllOnDisk || size > OUTGROWN_FACTOR * own[name]) ? Number.POSITIVE_INFINITY : own[name];
    const tablesBytesMax = Math.min(most("tablesBytesMax", rowBytes), this.#tablesBytesMax);
    return {
      ...own,
      tablesBytesMax,
      idempotencyKeysBytesMax: Math.min(most("idempotencyKeysBytesMax", keyBytes), this.#keysBytesMax),
      ...(tablesBytesMax === this.#tablesBytesMax && { tablesFollowDisk: 1 }),
    };
  }
}

type DiskLimit = "tablesBytesMax" | "idempotencyKeysBytesMax";

/** Compaction may rewrite all of a small state at once, and only a part of a large one. */
export function reserveOf({ fileBytes }: Pick<DiskSizes, "fileBytes">): number {
  return RESERVE_MIN_BYTES + Math.min(fileBytes, 2 * 2 ** 30 + fileBytes / 10);
}

function isNear(value: number, wanted: number): boolean {
  return Math.abs(value - wanted) <= wanted / 8;
}

const DEFAULTS = new ReplicatedLimits();
const RESERVE_MIN_BYTES = 64 * 2 ** 20;
/** How many bytes of files a byte of rows is assumed to need at most, with its indexes. */
export const RATIO_MAX = 8;
/** The reports of jobs may exceed a limit by a sixteenth. */
const OUTGROWN_FACTOR = 1.1;
