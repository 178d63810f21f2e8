/**
 * Finds the key with the earliest deadline: a binary min-heap in which moving a deadline to a later instant costs
 * nothing.
 *
 * Most deadlines here are moved later again and again (a lease at each contact) or removed and set again (a redelivery
 * at each acknowledgement), and they rarely expire. So a key's entry stays in place until it reaches the top of the
 * heap. Only then is it moved to its true place, or removed. `next` may therefore be earlier than the earliest
 * deadline, but never later: an early wake-up finds nothing due and asks again. A key's slot also survives its
 * deadline, because a `Map` becomes slow when the same key is deleted and set repeatedly: a search passes every deleted
 * entry.
 *
 * Units: instants are monotonic milliseconds.
 */
export class Deadlines<Key> {
  #slots = new Map<Key, Slot<Key>>();
  /**
   * Slots with the instant at which each must be checked. Each slot has at most one valid entry; other entries are
   * stale.
   */
  readonly #heap: Entry<Key>[] = [];
  #size = 0;

  /** Number of keys with a deadline. */
  get size(): number {
    return this.#size;
  }

  /** When to check next; `undefined` if no key has a deadline. */
  get next(): number | undefined {
    // Fast path, because a server reads this on nine instances after each step, and most of them are empty.
    if (this.#size === 0) return undefined;
    this.#dropStale();
    return this.#heap[0]?.at;
  }

  /** The key with the earliest deadline; `undefined` if no key has one. */
  get first(): Key | undefined {
    for (;;) {
      this.#dropStale();
      const top = this.#heap[0];
      if (top === undefined || top.slot.at === top.at) return top?.slot.key;
      this.#pop();
      if (top.slot.at !== undefined) this.#push(top.slot, top.slot.at);
    }
  }

  /** Sets the deadline of `key` to `at`, replacing an earlier one. */
  set(key: Key, at: number): void {
    let slot = this.#slots.get(key);
    if (slot === undefined) {
      slot = { key, at: undefined, entry: undefined };
      this.#slots.set(key, slot);
    }
    if (slot.at === undefined) this.#size += 1;
    slot.at = at;
    if (slot.entry === undefined || slot.entry.at > at) this.#push(slot, at);
  }

  /** Removes the deadline of `key`. */
  delete(key: Key): void {
    const slot = this.#slots.get(key);
    if (slot !== undefined) this.#disarm(slot);
  }

  /** Removes every deadline. */
  clear(): void {
    this.#slots.clear();
    this.#heap.length = 0;
    this.#size = 0;
  }

  /** Removes and returns one key whose deadline is at or before `now`; `undefined` if there is none. */
  takeDue(now: number): Key | undefined {
    for (;;) {
      this.#dropStale();
      const top = this.#heap[0];
      if (top === undefined || top.at > now) return undefined;
      this.#pop();
      const { slot } = top;
      slot.entry = undefined;
      if (slot.at === undefined) continue;
      if (slot.at > now) {
        this.#push(slot, slot.at);
        continue;
      }
      this.#disarm(slot);
      return slot.key;
    }
  }

  #disarm(slot: Slot<Key>): void {
    if (slot.at === undefined) return;
    slot.at = undefined;
    this.#size -= 1;
    if (this.#slots.size <= 2 * this.#size + IDLE_MIN) return;
    // A new map, for the reason that `PassingMap` gives.
    const slots = new Map<Key, Slot<Key>>();
    for (const slot of this.#slots.values()) if (slot.at !== undefined) slots.set(slot.key, slot);
    this.#slots = slots;
    this.#compact();
  }

  /**
   * Removes stale entries when they outnumber the valid ones. The remaining entries are sorted, and a sorted array is a
   * valid heap.
   */
  #compact(): void {
    const valid: Entry<Key>[] = [];
    for (const slot of this.#slots.values()) {
      if (slot.at === undefined) slot.entry = undefined;
      else if (slot.entry !== undefined) valid.push(slot.entry);
    }
    this.#heap.length = 0;
    for (const entry of valid.sort((one, other) => one.at - other.at)) this.#heap.push(entry);
  }

  /**
   * Removes stale entries from the top. An entry is stale if its slot has an earlier one, or no deadline; it stays in
   * the heap until it reaches the top.
   */
  #dropStale(): void {
    for (let top = this.#heap[0]; top !== undefined; top = this.#heap[0]) {
      const { slot } = top;
      if (slot.entry === top && slot.at !== undefined) return;
      if (slot.entry === top) slot.entry = undefined;
      this.#pop();
    }
  }

  #push(slot: Slot<Key>, at: number): void {
    const heap = this.#heap;
    const entry = { at, slot };
    slot.entry = entry;
    if (heap.length > 2 * this.#slots.size + IDLE_MIN) {
      this.#compact();
      return;
    }
    let index = heap.length;
    heap.push(entry);
    while (index > 0) {
      const parentIndex = (index - 1) >> 1;
      const parent = heap[parentIndex];
      if (parent === undefined || parent.at <= entry.at) break;
      heap[index] = parent;
      index = parentIndex;
    }
    heap[index] = entry;
  }

  #pop(): void {
    const heap = this.#heap;
    const last = heap.pop();
    if (last === undefined || heap.length === 0) return;
    let index = 0;
    for (;;) {
      let childIndex = 2 * index + 1;
      let child = heap[childIndex];
      if (child === undefined) break;
      const right = heap[childIndex + 1];
      if (right !== undefined && right.at < child.at) {
        childIndex += 1;
        child = right;
      }
      if (child.at >= last.at) break;
      heap[index] = child;
      index = childIndex;
    }
    heap[index] = last;
  }
}

interface Slot<Key> {
  readonly key: Key;
  /** The key's deadline. */
  at: number | undefined;
  /** The slot's valid entry in the heap. Its instant is never later than the deadline. */
  entry: Entry<Key> | undefined;
}

interface Entry<Key> {
  readonly at: number;
  readonly slot: Slot<Key>;
}

/** Number of unused slots and stale entries that may remain beyond the number of used ones. */
const IDLE_MIN = 64;
