import { Fifo } from "../collections/fifo.ts";
import { type HeapRules, sift } from "../collections/sift.ts";

/** An item of a `Schedule`. */
export interface Scheduled<Name> {
  readonly name: Name;
  readonly atUnixMs: number;
  /** The item's place in the heap. Only `Schedule` uses this field. */
  position: number;
}

/**
 * Items by name, in the order of their times and then of their names. Unlike in `Deadlines`, the order has no ties and
 * the first time is exact, so members agree on both.
 *
 * Shape: a binary min-heap. Adding its items to an empty schedule, in the order of `items()`, gives the same heap. So
 * a snapshot needs no sorting, and a restored member goes on to write the same snapshots as the others.
 */
export class Schedule<Name extends string | number, Item extends Scheduled<Name> = Scheduled<Name>> {
  #heap: Item[] = [];
  readonly #byName = new Map<Name, Item | undefined>();
  /**
   * Deleted names that stay in the map for a while. A large `Map` becomes slow when the same key is deleted and set
   * repeatedly, as by a repeating timer, because a search passes every deleted entry.
   */
  readonly #vacant = new Fifo<Name>();

  get size(): number {
    return this.#heap.length;
  }

  get first(): Item | undefined {
    return this.#heap[0];
  }

  get(name: Name): Item | undefined {
    return this.#byName.get(name);
  }

  /** A copy of the current items. */
  items(): readonly Item[] {
    return this.#heap.slice();
  }

  /** The items that are due, in no order. The schedule must not change meanwhile. */
  *due(nowUnixMs: number): Generator<Item, void, undefined> {
    const positions = [0];
    for (let position = positions.pop(); position !== undefined; position = positions.pop()) {
      const item = this.#heap[position];
      if (item === undefined || item.atUnixMs > nowUnixMs) continue;
      yield item;
      positions.push(2 * position + 2, 2 * position + 1);
    }
  }

  /** Adds an item. If it replaces an item with the same name, returns the old item. */
  set(item: Item): Item | undefined {
    const replaced = this.#byName.get(item.name);
    this.#byName.set(item.name, item);
    sift(this.#heap, item, replaced?.position ?? this.#heap.length, BY_TIME_AND_NAME);
    return replaced;
  }

  /** Removes and returns the item with a name. */
  delete(name: Name): Item | undefined {
    const item = this.#byName.get(name);
    if (item === undefined) return undefined;
    const last = this.#heap.pop() as Item;
    if (last !== item) sift(this.#heap, last, item.position, BY_TIME_AND_NAME);
    this.#byName.set(name, undefined);
    this.#vacant.push(name);
    while (this.#vacant.size > this.#heap.length / VACANT_FRACTION) {
      const oldest = this.#vacant.shift() as Name;
      if (this.#byName.get(oldest) === undefined) this.#byName.delete(oldest);
    }
    return item;
  }

  /** Removes and returns the first item if it is due. */
  takeDue(nowUnixMs: number): Item | undefined {
    const first = this.#heap[0];
    return first !== undefined && first.atUnixMs <= nowUnixMs ? this.delete(first.name) : undefined;
  }

  clear(): void {
    this.#heap = [];
    this.#byName.clear();
    this.#vacant.clear();
  }
}

const BY_TIME_AND_NAME: HeapRules<Scheduled<string | number>> = {
  isBefore: (one, other) => one.atUnixMs < other.atUnixMs || (one.atUnixMs === other.atUnixMs && one.name < other.name),
  setPosition: (item, position) => {
    item.position = position;
  },
};

/** The map keeps one vacant name for this many items. */
const VACANT_FRACTION = 16;
