import { collectGarbage, heapLimitBytes, heapUsedBytes, tolerateFullHeap } from "../../../shared/shell/heap-gauge.ts";

/**
 * Tells when the rows that a query holds are about to exhaust the heap. It measures and does not estimate, because a decoded
 * row can take fifty times its stored length, and a query may drop the rows that it has read. Members differ in their heaps,
 * so this is only for calls outside of the log.
 */
export class HeapGuard {
  /** The smallest heap that was seen during the call. The bytes above it are the call's own. */
  #floorBytes = Number.POSITIVE_INFINITY;

  isExhausted(rowsRead: number): boolean {
    if (!this.#isAbove(COLLECT_AT, rowsRead)) return false;
    collectGarbage("minor");
    if (!this.#isAbove(COLLECT_AT, rowsRead)) return false;
    collectGarbage("major");
    return this.#isAbove(FAIL_AT, rowsRead);
  }

  #isAbove(fraction: number, rowsRead: number): boolean {
    const usedBytes = heapUsedBytes();
    limitBytes ??= heapLimitBytes();
    if (usedBytes > TIGHT * limitBytes) tolerateFullHeap();
    this.#floorBytes = Math.min(this.#floorBytes, usedBytes);
    const ownBytes = usedBytes - this.#floorBytes;
    // An array of rows grows in one step, for which there must be space.
    const growthBytes = Math.min(rowsRead, ownBytes / ROW_BYTES_MIN) * GROWTH_BYTES_PER_ROW;
    return usedBytes + growthBytes > fraction * limitBytes && ownBytes > HARMLESS * limitBytes;
  }
}

let limitBytes: number | undefined;

/** Just below the share at which V8 starts to count collections as futile. */
const TIGHT = 0.75;
/** V8's limit also counts the gaps between objects. */
const FAIL_AT = 0.93;
/** The distance from `FAIL_AT` keeps a query just below it from causing one collection after another. */
const COLLECT_AT = 0.95;
/** A query that takes less of the heap is answered even if something else has filled it. */
const HARMLESS = 1 / 64;
/** An object with one field, and the pointer to it. */
const ROW_BYTES_MIN = 40;
/** V8 grows a full array by half, and a pointer has eight bytes. */
const GROWTH_BYTES_PER_ROW = 4;
