import { inheritedLimit, RAISE_HEAP, type ReplicatedLimits } from "../protocol/replicated/limits.ts";
import { type RowSums, weightOf } from "./row-sums.ts";
import type { RowText } from "./row-text.ts";

/**
 * Aborts the dry run of a version before it exhausts the heap. The dry run uses a copy of the tables, so each row that
 * it replaces or deletes stays in the heap. These rows count against what is left of `limits.tablesBytesMax`, as
 * lowered for the heap. Only the leader does dry runs, so no replicated outcome depends on this.
 */
export class DryRunMemory {
  readonly #sums: RowSums;
  #replacedBytes = 0;
  #error: Error | undefined;

  /** `sums`: the sums of the copied tables. */
  constructor(sums: RowSums) {
    this.#sums = sums;
  }

  replaced(old: RowText | undefined): void {
    this.#replacedBytes += weightOf(old);
  }

  /** Throws if the heap cannot hold this many more bytes of rows. */
  check(limits: ReplicatedLimits, bytes: number): void {
    // A change of version gets twice the usual limit, unless the heap is too small for that.
    if (limits.tablesBytesMax >= 2 * inheritedLimit(limits, "tablesBytesMax")) return;
    const extraBytes = this.#replacedBytes + bytes;
    if (extraBytes <= Math.max(NEGLIGIBLE_BYTES, limits.tablesBytesMax - this.#sums.bytes)) return;
    this.#error = new RangeError(
      `the heap cannot hold the rows that the dry run reads and replaces beside the current ones: ${RAISE_HEAP}`,
    );
    throw this.#error;
  }

  /** The budget is meant for a handler that reads rows and writes copies of them, so reading alone counts half. */
  checkRange(limits: ReplicatedLimits, weight: number): void {
    this.check(limits, weight / 2);
  }

  /**
   * Throws the error again, because a dry run in which the handler caught the error does not show the handler's real
   * behaviour.
   */
  rethrow(): void {
    if (this.#error !== undefined) throw this.#error;
  }
}

/** This much is always allowed, so that a full heap does not keep a version from fixing a few rows. */
const NEGLIGIBLE_BYTES = 1024 * 1024;
