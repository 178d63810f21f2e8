import { collectGarbage, heapLimitBytes, heapUsedBytes } from "../../shell/heap-gauge.ts";

/**
 * Tells when the rows that a query holds are about to exhaust the heap. It measures and does not estimate, because a decoded
 * row can take fifty times its stored length, and a query may drop the rows that it has read. Members differ in their heaps,
 * so this is only for calls outside of the log.
 */
export class HeapGuard {
  /** The smallest heap that was seen during the call. What lies above it is the call's own. */
  #floorBytes = Number.POSITIVE_INFINITY;

  isExhausted(): boolean {
    if (!this.#isAbove(COLLECT_AT)) return false;
    collectGarbage("minor");
    if (!this.#isAbove(COLLECT_AT)) return false;
    collectGarbage("major");
    return this.#isAbove(FAIL_AT);
  }

  #isAbove(share: number): boolean {
    const usedBytes = heapUsedBytes();
    limitBytes ??= heapLimitBytes();
    this.#floorBytes = Math.min(this.#floorBytes, usedBytes);
    return usedBytes > share * limitBytes && usedBytes - this.#floorBytes > HARMLESS * limitBytes;
  }
}

let limitBytes: number | undefined;

/** V8 aborts the process if several collections in a row leave the heap fuller than this. */
const FAIL_AT = 0.8;
/** The distance from `FAIL_AT` keeps a query just below it from causing one collection after another. */
const COLLECT_AT = 0.85;
/** A query that takes less of the heap is answered even if something else has filled it. */
const HARMLESS = 1 / 32;
