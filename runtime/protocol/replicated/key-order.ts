import { sift } from "../collections/sift.ts";
import type { KeyAddress, KeyRecords } from "./key-records.ts";

/**
 * The records of keys in the order in which they expire.
 *
 * Shape: the heap of a `Schedule`, with addresses in place of objects. Snapshots have the keys in the order of this heap.
 */
export class KeyOrder {
  readonly #records: KeyRecords;
  readonly #heap: KeyAddress[] = [];

  constructor(records: KeyRecords) {
    this.#records = records;
  }

  get size(): number {
    return this.#heap.length;
  }

  get first(): KeyAddress | undefined {
    return this.#heap[0];
  }

  /** The addresses of this moment. */
  addresses(): readonly KeyAddress[] {
    return this.#heap.slice();
  }

  add(address: KeyAddress, replaced: KeyAddress | undefined): void {
    const from = replaced === undefined ? this.#heap.length : this.#records.positionOf(replaced);
    sift(this.#heap, address, from, this.#records);
  }

  dropFirst(): void {
    const last = this.#heap.pop() as KeyAddress;
    if (this.#heap.length > 0) sift(this.#heap, last, 0, this.#records);
  }
}
