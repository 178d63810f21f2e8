import { inheritedLimit, RAISE_HEAP, type ReplicatedLimits } from "../../protocol/replicated/limits.ts";
import type { DryRunHeap } from "../../protocol/replicated/migrator.ts";
import { placeBytes } from "../tables/row-heap.ts";
import { type RowSums, weightOf } from "../tables/row-sums.ts";
import type { RowText } from "../tables/row-text.ts";
import type { StoredTable } from "../tables/stored-table.ts";

/** What migration steps do to the tables. Sizes count as for `limits.tablesBytesMax`, unless they name the heap. */
export interface StepCost {
  replacedBytes: number;
  replacedHeapBytes: number;
  growth: number;
}

/**
 * Aborts the dry run of a version before it exhausts the heap, and says how much heap it needs. Only the leader does dry runs,
 * so no replicated outcome depends on this.
 *
 * The dry run uses a copy of the tables, so in memory each row that it replaces or deletes stays in the heap. These rows count
 * against what is left of `limits.tablesBytesMax`, as lowered for a single entry that changes all of them. Migration steps run
 * in batches, so they may go on while the heap that they really take fits. On disk only the running transaction counts.
 */
export class DryRunMemory {
  /** Whether the heap has refused a row. */
  isShort = false;
  readonly #sums: RowSums;
  readonly #isOnDisk: boolean;
  readonly #heap: DryRunHeap | undefined;
  #startBytes: number;
  #isInBatches = false;
  #replacedBytes = 0;
  #replacedHeapBytes = 0;
  readonly #changedTables = new Set<StoredTable>();
  /** The leaves of the changed tables' trees. Scattered changes copy all of them. */
  #leafBytes = 0;
  /** The growth when the heap refused a row. The failed batch is rolled back afterwards. */
  #reachedGrowth = 0;
  #error: Error | undefined;

  /** `sums`: the sums of the copied tables. */
  constructor(sums: RowSums, isOnDisk: boolean, heap: DryRunHeap | undefined) {
    this.#sums = sums;
    this.#isOnDisk = isOnDisk;
    this.#heap = heap;
    this.#startBytes = sums.bytes;
  }

  /** Notes that the log will have an entry for each further transaction. */
  allowBatches(): void {
    this.#isInBatches = true;
  }

  replaced(table: StoredTable, old: RowText | undefined): void {
    this.#replacedBytes += weightOf(old);
    if (old === undefined || this.#isOnDisk) return;
    this.#replacedHeapBytes += heapToReplace(table, old);
    if (this.#changedTables.has(table)) return;
    this.#changedTables.add(table);
    this.#leafBytes += table.rows.tree.size * (1 + table.indexes.size) * placeBytes(0);
  }

  transactionEnded(): void {
    if (!this.#isOnDisk) return;
    this.#replacedBytes = 0;
    this.#startBytes = this.#sums.bytes;
  }

  /** Notes that the tables have reached their limit. */
  tablesFull(limits: ReplicatedLimits & { readonly configured?: ReplicatedLimits }): void {
    this.#reachedGrowth = this.#growth;
    this.isShort ||= !this.#isOnDisk && limits.tablesBytesMax < 2 * (limits.configured?.tablesBytesMax ?? 0);
  }

  /** Throws if the heap cannot hold this many more bytes of rows. */
  check(limits: ReplicatedLimits, bytes: number): void {
    if (this.#fits(limits, bytes)) return;
    this.#reachedGrowth = this.#growth;
    this.isShort = true;
    this.#error = new RangeError(`${TOO_SMALL}: ${RAISE_HEAP}`);
    throw this.#error;
  }

  /** The budget is meant for a handler that reads rows and writes copies of them, so reading alone counts half. */
  checkRange(limits: ReplicatedLimits, weight: number): void {
    this.check(limits, weight / 2);
  }

  /** Whether even a single entry could replace this many bytes of rows in memory. */
  fitsOneEntry(limits: ReplicatedLimits, bytes: number): boolean {
    // A change of version gets twice the usual limit, unless the heap is too small for that.
    if (limits.tablesBytesMax >= 2 * inheritedLimit(limits, "tablesBytesMax")) return true;
    return bytes <= Math.max(NEGLIGIBLE_BYTES, limits.tablesBytesMax - this.#sums.bytes);
  }

  /**
   * Throws the error again, because a dry run in which the handler caught the error does not show the handler's real
   * behaviour.
   */
  rethrow(): void {
    if (this.#error !== undefined) throw this.#error;
  }

  /** The refusal, if the heap has stopped `versionChanged`. How much more that handler would have done is unknown. */
  handlerProblem(): string | undefined {
    if (!this.isShort || this.#heap === undefined) return undefined;
    const { freeBytes, entryRatio } = this.#heap;
    const allRowsBytes = this.#startBytes * entryRatio;
    const need =
      this.#isOnDisk || allRowsBytes <= freeBytes
        ? ""
        : `. Replacing all rows in one call needs a heap of about ${this.#heapMiBFor(allRowsBytes)} MiB`;
    return `${TOO_SMALL}${need}: ${RAISE_HEAP}, or use migration steps, which need memory for only one batch with STATE_STORAGE=disk`;
  }

  /** The refusal, if the heap has stopped the migration steps after this share of their rows. */
  stepProblem(progress: number): string | undefined {
    if (!this.isShort || !this.#isInBatches) return undefined;
    if (this.#isOnDisk)
      return `the heap cannot hold one batch of the migration: lower limits.rowsRewrittenPerEntryMax, or ${RAISE_HEAP}`;
    return this.#refusal(this.#heapOf(this.#replacedHeapBytes / progress, this.#reachedGrowth / progress));
  }

  /** The refusal for steps with this estimated cost, unless the error of the estimate could let them fit. */
  estimatedProblem(
    limits: ReplicatedLimits,
    { replacedBytes, replacedHeapBytes, growth }: StepCost,
  ): string | undefined {
    // The sample cannot tell what a step adds only once, such as the head of an ordered queue.
    const leastGrowth = Math.min(growth, growth / 2);
    const mayFit =
      this.fitsOneEntry(limits, SAMPLE_MARGIN * (replacedBytes + leastGrowth)) ||
      this.#isFree(SAMPLE_MARGIN * this.#heapOf(replacedHeapBytes, leastGrowth));
    return mayFit ? undefined : this.#refusal(this.#heapOf(replacedHeapBytes, growth));
  }

  #fits(limits: ReplicatedLimits, bytes: number): boolean {
    if (this.#isOnDisk)
      return (
        this.#heap === undefined ||
        this.#isFree((this.#replacedBytes + this.#growth + bytes - NEGLIGIBLE_BYTES) * HEAP_PER_DISK_BYTE)
      );
    if (this.fitsOneEntry(limits, this.#replacedBytes + bytes)) return true;
    return this.#isInBatches && this.#isFree(this.#heapOf(this.#replacedHeapBytes, this.#growth + bytes));
  }

  get #growth(): number {
    return Math.max(0, this.#sums.bytes - this.#startBytes);
  }

  #heapOf(replacedHeapBytes: number, growth: number): number {
    return this.#leafBytes + replacedHeapBytes + Math.max(0, growth) * (this.#heap?.entryRatio ?? 0);
  }

  #isFree(bytes: number): boolean {
    return this.#heap !== undefined && bytes <= Math.max(0, this.#heap.freeBytes);
  }

  #refusal(bytes: number): string | undefined {
    if (this.#heap === undefined) return undefined;
    const neededMiB = this.#heapMiBFor(Math.max(bytes, this.#heap.freeBytes));
    return `the migration needs a heap of about ${neededMiB} MiB: ${RAISE_HEAP}, or keep the rows on disk with STATE_STORAGE=disk`;
  }

  #heapMiBFor(bytes: number): number {
    return Math.ceil((this.#heap as DryRunHeap).heapFor(bytes) / 2 ** 20);
  }
}

/** The heap for a second copy of a row with its keys, and for the row in the undo log. */
export function heapToReplace(table: StoredTable, old: RowText): number {
  return table.heapOf(table.decode(old), old) + old.length;
}

const TOO_SMALL = "the heap cannot hold the rows that the dry run reads and replaces beside the current ones";
/** This much is always allowed, so that a full heap does not keep a version from fixing a few rows. */
const NEGLIGIBLE_BYTES = 1024 * 1024;
const SAMPLE_MARGIN = 0.8;
/** An entry holds the old and the new value of each changed row, and the keys of both. */
const HEAP_PER_DISK_BYTE = 4;
