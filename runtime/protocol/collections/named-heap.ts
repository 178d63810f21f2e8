import { Fifo } from "./fifo.ts";
import { PassingMap } from "./passing-map.ts";
import { type HeapRules, sift } from "./sift.ts";

export interface HeapItem<Name> {
  readonly name: Name;
  /** The item's place in the heap. Only `NamedHeap` uses this field. */
  position: number;
}

/**
 * A binary min-heap whose items can be found, replaced and deleted by name. Adding its items to an empty heap, in the order
 * of `items()`, gives the same heap.
 */
export class NamedHeap<Name, Item extends HeapItem<Name>> {
  protected heap: Item[] = [];
  readonly #rules: HeapRules<Item>;
  readonly #byName = new PassingMap<Name, Item | undefined>();
  /**
   * Deleted names that stay in the map for a while. A large `Map` becomes slow when the same key is deleted and set
   * repeatedly, as by a repeating timer, because a search passes every deleted entry.
   */
  readonly #vacant = new Fifo<Name>();

  constructor(isBefore: (item: Item, other: Item) => boolean) {
    this.#rules = { isBefore, setPosition };
  }

  get size(): number {
    return this.heap.length;
  }

  get first(): Item | undefined {
    return this.heap[0];
  }

  get(name: Name): Item | undefined {
    return this.#byName.get(name);
  }

  /** A copy of the current items. */
  items(): readonly Item[] {
    return this.heap.slice();
  }

  /** The first items in their order, up to `countMax`. It takes them from a copy, so the heap does not change. */
  firstItems(countMax: number): readonly Item[] {
    const heap = this.heap.slice();
    const rules = { isBefore: this.#rules.isBefore, setPosition() {} };
    const items: Item[] = [];
    while (items.length < countMax && heap.length > 0) {
      items.push(heap[0] as Item);
      const last = heap.pop() as Item;
      if (heap.length > 0) sift(heap, last, 0, rules);
    }
    return items;
  }

  /** Adds an item. If it replaces an item with the same name, returns the old item. */
  set(item: Item): Item | undefined {
    const replaced = this.#byName.get(item.name);
    this.#byName.set(item.name, item);
    sift(this.heap, item, replaced?.position ?? this.heap.length, this.#rules);
    return replaced;
  }

  /** Removes and returns the item with a name. */
  delete(name: Name): Item | undefined {
    const item = this.#byName.get(name);
    if (item === undefined) return undefined;
    const last = this.heap.pop() as Item;
    if (last !== item) sift(this.heap, last, item.position, this.#rules);
    this.#byName.set(name, undefined);
    this.#vacant.push(name);
    while (this.#vacant.size > this.heap.length / VACANT_FRACTION) {
      const oldest = this.#vacant.shift() as Name;
      if (this.#byName.get(oldest) === undefined) this.#byName.delete(oldest);
    }
    return item;
  }

  clear(): void {
    this.heap = [];
    this.#byName.clear();
    this.#vacant.clear();
  }
}

function setPosition(item: HeapItem<unknown>, position: number): void {
  item.position = position;
}

/** The map keeps one vacant name for this many items. */
const VACANT_FRACTION = 16;
