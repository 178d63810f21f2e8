/**
 * A queue whose operations take constant time on average, unlike `shift` of an array, which moves all of its items.
 *
 * Shape: the items lie in an array from `#head` up to `#tail`. A short array is used again when the queue is empty,
 * because letting a new one grow costs more than everything else here.
 */
export class Fifo<Item> {
  #items: (Item | undefined)[] = [];
  #head = 0;
  #tail = 0;

  get size(): number {
    return this.#tail - this.#head;
  }

  /** The oldest item. */
  get first(): Item | undefined {
    return this.#items[this.#head];
  }

  push(item: Item): void {
    this.#items[this.#tail++] = item;
  }

  /** Removes and returns the oldest item. */
  shift(): Item | undefined {
    if (this.#head === this.#tail) return undefined;
    const item = this.#items[this.#head];
    this.#items[this.#head++] = undefined;
    if (this.#head > keptPlacesMax && this.#head * 2 >= this.#tail)
      this.#items = this.#items.slice(this.#head, this.#tail);
    else if (this.#head < this.#tail) return item;
    this.#tail -= this.#head;
    this.#head = 0;
    return item;
  }

  /** Removes and returns all items, oldest first. */
  takeAll(): Item[] {
    const items = this.#items.slice(this.#head, this.#tail) as Item[];
    this.clear();
    return items;
  }

  clear(): void {
    this.#items = [];
    this.#head = 0;
    this.#tail = 0;
  }
}

/** Number of free places that a queue keeps for later items. They cost 8 KiB in a queue that is busy at times. */
const keptPlacesMax = 1_024;
