import { ownLimit, RAISE_HEAP, type ReplicatedLimits } from "../protocol/replicated/limits.ts";
import { type RowSums, weightOf } from "./row-sums.ts";
import type { RowText } from "./row-text.ts";

/**
 * Ends the trial of a version before it exhausts the heap. The trial runs on a copy of the tables, so each row that it replaces
 * or deletes stays in the heap. These rows count against the room that the heap has left to `limits.tablesBytesMax`. Only the
 * leader runs trials, so no replicated outcome depends on this.
 */
export class TrialRoom {
  readonly #sums: RowSums;
  #replacedBytes = 0;
  #error: Error | undefined;

  /** `sums`: those of the copy. */
  constructor(sums: RowSums) {
    this.#sums = sums;
  }

  replaced(old: RowText | undefined): void {
    this.#replacedBytes += weightOf(old);
  }

  /** Throws if the heap has no room for so many more bytes of rows. */
  check(limits: ReplicatedLimits, bytes: number): void {
    // A change of version gets twice the usual limit, unless the heap is too small for that.
    if (limits.tablesBytesMax >= 2 * ownLimit(limits, "tablesBytesMax")) return;
    const extraBytes = this.#replacedBytes + bytes;
    if (extraBytes <= Math.max(HARMLESS_BYTES, limits.tablesBytesMax - this.#sums.bytes)) return;
    this.#error = new RangeError(
      `the heap cannot hold the rows that the trial reads and replaces beside the present ones: ${RAISE_HEAP}`,
    );
    throw this.#error;
  }

  /** The room is meant for a handler that reads rows and writes copies of them, so reading alone takes half. */
  checkRange(limits: ReplicatedLimits, texts: readonly RowText[]): void {
    this.check(limits, texts.reduce((sum, text) => sum + weightOf(text), 0) / 2);
  }

  /** A handler that has caught the error was not tried as it would run. */
  rethrow(): void {
    if (this.#error !== undefined) throw this.#error;
  }
}

/** Even a full heap has this much, and must not keep a version from mending a few rows. */
const HARMLESS_BYTES = 1024 * 1024;
