/**
 * A map through which values pass: each job or call enters it, and soon leaves again.
 *
 * Such a `Map` keeps outgrowing its table, and V8 links each outgrown table to the next one. Once one of them is in the old
 * generation, all later ones live until a full collection, and so do the values that they had. So this class moves its entries to
 * a new `Map` now and then, which ends the chain. It behaves like a `Map`, also if it changes during an iteration.
 */
export class PassingMap<Key, Value> {
  #map = new Map<Key, Value>();
  #deletions = 0;
  /** An iteration must see later changes, so the entries do not move while one is open. */
  #iterations = 0;

  get size(): number {
    return this.#map.size;
  }

  get(key: Key): Value | undefined {
    return this.#map.get(key);
  }

  has(key: Key): boolean {
    return this.#map.has(key);
  }

  set(key: Key, value: Value): void {
    this.#map.set(key, value);
  }

  delete(key: Key): boolean {
    if (!this.#map.delete(key)) return false;
    if (++this.#deletions > DELETIONS_MIN) this.#moveIfDue();
    return true;
  }

  clear(): void {
    this.#map.clear();
  }

  keys(): Iterable<Key> {
    return this.#iterate((map) => map.keys());
  }

  values(): Iterable<Value> {
    return this.#iterate((map) => map.values());
  }

  *#iterate<Item>(itemsOf: (map: Map<Key, Value>) => Iterable<Item>): Generator<Item> {
    this.#iterations++;
    try {
      yield* itemsOf(this.#map);
    } finally {
      this.#iterations--;
      this.#moveIfDue();
    }
  }

  /** Moving costs as much as the entries, so it waits for more deletions than that. */
  #moveIfDue(): void {
    if (this.#deletions <= 2 * this.#map.size + DELETIONS_MIN || this.#iterations > 0) return;
    const map = new Map<Key, Value>();
    for (const [key, value] of this.#map) map.set(key, value);
    this.#map = map;
    this.#deletions = 0;
  }
}

/** A set through which items pass. See `PassingMap`. */
export class PassingSet<Item> implements Iterable<Item> {
  readonly #items = new PassingMap<Item, true>();

  get size(): number {
    return this.#items.size;
  }

  has(item: Item): boolean {
    return this.#items.has(item);
  }

  add(item: Item): this {
    this.#items.set(item, true);
    return this;
  }

  delete(item: Item): boolean {
    return this.#items.delete(item);
  }

  [Symbol.iterator](): Iterator<Item> {
    return this.#items.keys()[Symbol.iterator]();
  }
}

const DELETIONS_MIN = 256;
