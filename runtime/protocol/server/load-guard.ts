/**
 * Decides whether a snapshot is too large for the heap, before V8 aborts the process. A nearly full heap alone is no reason
 * to refuse the snapshot, because loading may be almost done, and an earlier release may have served with an equally full
 * heap. So the remaining chunks then wait outside the heap and are counted. They are expected to take as much heap for each
 * byte as the loaded ones have.
 */
export class LoadGuard {
  readonly #limitBytes: number;
  readonly #startBytes: number;
  #loadedBytes = 0;
  #tightCount = 0;
  /** Once the heap is nearly full: how many more bytes of chunks fit into it. */
  #freeBytes: number | undefined;

  /** `startBytes`: the heap before the first chunk. */
  constructor(limitBytes: number, startBytes: number) {
    this.#limitBytes = limitBytes;
    this.#startBytes = startBytes;
  }

  /** Judges the next chunk. `liveBytes`: what a full collection has left, if there was one since the last chunk. */
  next(chunkBytes: number, liveBytes: number | undefined): "load" | "wait" | "refuse" {
    if (liveBytes !== undefined) this.#freeBytes ??= this.#freeBytesIfTight(liveBytes);
    if (this.#freeBytes === undefined) {
      this.#loadedBytes += chunkBytes;
      return "load";
    }
    this.#freeBytes -= chunkBytes;
    return this.#freeBytes < 0 ? "refuse" : "wait";
  }

  /** Whether this much more is expected to fit. Anything is, until the heap is nearly full. */
  fits(chunkBytes: number): boolean {
    return this.#freeBytes === undefined || chunkBytes <= this.#freeBytes;
  }

  #freeBytesIfTight(liveBytes: number): number | undefined {
    const fraction = liveBytes / this.#limitBytes;
    this.#tightCount = fraction > TIGHT_FRACTION ? this.#tightCount + 1 : 0;
    if (fraction <= FULL_FRACTION && this.#tightCount <= TIGHT_COLLECTIONS_MAX) return undefined;
    const grownBytes = liveBytes - this.#startBytes;
    if (this.#loadedBytes === 0 || grownBytes <= 0) return undefined;
    return ((this.#limitBytes - liveBytes) * this.#loadedBytes) / grownBytes;
  }
}

const FULL_FRACTION = 0.9;
/** V8 may give up at the fourth collection in a row that leaves this fraction of the heap in use. */
const TIGHT_FRACTION = 0.8;
const TIGHT_COLLECTIONS_MAX = 2;
