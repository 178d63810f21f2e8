import { sift } from "../../collections/sift.ts";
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

  /** A copy of the current addresses. */
  addresses(): readonly KeyAddress[] {
    return this.#heap.slice();
  }

  /** Yields the addresses in the order of expiry, in a time that depends only on how many are taken. Change nothing meanwhile. */
  ascending(): Generator<KeyAddress> {
    return ascendingIn(this.#heap, this.#records, Number.NEGATIVE_INFINITY);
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

/** Yields the addresses of a heap in their order, without those that expire before `fromUnixMs`. */
export function* ascendingIn(
  heap: readonly KeyAddress[],
  records: Pick<KeyRecords, "isBefore" | "expiresAt">,
  fromUnixMs: number,
): Generator<KeyAddress> {
  const rules = {
    isBefore: (first: number, second: number) =>
      records.isBefore(heap[first] as KeyAddress, heap[second] as KeyAddress),
    setPosition() {},
  };
  // The positions whose parents were yielded or skipped, as a heap of their own.
  const next: number[] = [];
  const add = (position: number) => {
    if (position >= heap.length) return;
    if (records.expiresAt(heap[position] as KeyAddress) >= fromUnixMs) sift(next, position, next.length, rules);
    else addChildren(position);
  };
  const addChildren = (position: number) => {
    add(2 * position + 1);
    add(2 * position + 2);
  };
  add(0);
  for (let position = next[0]; position !== undefined; position = next[0]) {
    yield heap[position] as KeyAddress;
    const last = next.pop() as number;
    if (next.length > 0) sift(next, last, 0, rules);
    addChildren(position);
  }
}
