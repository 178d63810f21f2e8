/** Stops the leader's build before it exhausts the heap or the disk. No outcome in the log depends on this. */
import { RAISE_DISK, RAISE_HEAP } from "../../../protocol/replicated/limits.ts";
import type { BuildChecks, BuildProgress } from "../../../protocol/replicated/migrator.ts";
import type { Database } from "../tables/database.ts";
import type { StoredTable } from "../tables/stored-table.ts";
import type { Draft } from "./draft.ts";

export class BuildSpace {
  readonly #present: Database;
  readonly #checks: BuildChecks;
  readonly #progress: () => BuildProgress;
  readonly #drafts: Draft[] = [];

  constructor(present: Database, checks: BuildChecks, progress: () => BuildProgress) {
    this.#progress = progress;
    this.#present = present;
    this.#checks = checks;
  }

  /** Why there is no space for this many more copies of these tables. */
  problemOf(tables: readonly StoredTable[], copies: number): string | undefined {
    const { isOnDisk, sums } = this.#present;
    // On disk each index has its own copy of the rows.
    const bytes = copies * tables.reduce((sum, { bytes, orders }) => sum + bytes * (isOnDisk ? orders.length : 1), 0);
    if (!isOnDisk) return this.#heapProblem((bytes * sums.heapBytes) / Math.max(1, sums.bytes));
    if (bytes <= Math.max(NEGLIGIBLE_BYTES, this.#checks.diskRoomBytes)) return undefined;
    return `the new rows need about ${mebibytes(bytes)} MiB of disk beside the present ones: ${RAISE_DISK}`;
  }

  /** Fails the build when its drafts have used up the space, because steps can write more than they read. */
  readonly watch = (draft: Draft): void => {
    this.#drafts.push(draft);
    draft.onChange = () => {
      const problem = this.#present.isOnDisk ? this.#diskProblem() : this.#heapProblem(this.#usedHeapBytes);
      if (problem !== undefined) throw draft.database.failCall(new RangeError(problem));
    };
  };

  get #usedHeapBytes(): number {
    return this.#drafts.reduce((sum, { heapBytes }) => sum + heapBytes, 0);
  }

  #diskProblem(): string | undefined {
    return this.#present.store?.isOverfull ? `the disk has no space for the new rows: ${RAISE_DISK}` : undefined;
  }

  #heapProblem(bytes: number): string | undefined {
    const { heap } = this.#checks;
    if (heap === undefined || bytes <= Math.max(NEGLIGIBLE_BYTES, heap.freeBytes)) return undefined;
    // Otherwise each attempt would ask for only a little more than the last.
    const { doneRows, totalRows } = this.#progress();
    const allBytes = doneRows === 0 ? bytes : (bytes * totalRows) / doneRows;
    const need = `the new rows need a heap of about ${mebibytes(heap.heapFor(allBytes))} MiB beside the present ones`;
    return `${need}: ${RAISE_HEAP}, or keep the rows on disk with STATE_STORAGE=disk`;
  }
}

function mebibytes(bytes: number): number {
  return Math.ceil(bytes / 2 ** 20);
}

/** This much is always allowed, so that a full heap or disk does not keep a version from fixing a few rows. */
const NEGLIGIBLE_BYTES = 2 ** 20;
