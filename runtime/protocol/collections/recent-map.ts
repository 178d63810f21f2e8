/** Remembers the values of the most recently used keys. The sizes of the entries add up to at most `sizeMax`. */
export class RecentMap<Key, Value> {
  readonly #sizeMax: number;
  readonly #sizeOf: (key: Key) => number;
  /**
   * Two generations: when the newer half is full, it replaces the older one. So no key needs a timestamp or a place in
   * a list.
   */
  #newer = new Map<Key, Value>();
  #older = new Map<Key, Value>();
  #newerSize = 0;

  constructor(sizeMax: number, sizeOf: (key: Key) => number = () => 1) {
    this.#sizeMax = sizeMax;
    this.#sizeOf = sizeOf;
  }

  get(key: Key): Value | undefined {
    const newer = this.#newer.get(key);
    if (newer !== undefined) return newer;
    const older = this.#older.get(key);
    if (older !== undefined) this.set(key, older);
    return older;
  }

  set(key: Key, value: Value): void {
    const added = this.#newer.has(key) ? 0 : this.#sizeOf(key);
    if (this.#newerSize + added > this.#sizeMax / 2) {
      this.#older = this.#newer;
      this.#newer = new Map();
      this.#newerSize = 0;
    }
    this.#newer.set(key, value);
    this.#newerSize += added;
  }

  clear(): void {
    this.#newer.clear();
    this.#older.clear();
    this.#newerSize = 0;
  }

  delete(key: Key): void {
    if (this.#newer.delete(key)) this.#newerSize -= this.#sizeOf(key);
    this.#older.delete(key);
  }
}
