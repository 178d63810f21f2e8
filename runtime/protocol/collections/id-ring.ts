/**
 * Stores items by ids that grow by one. The ids stored at the same time lie close together.
 *
 * Shape: an array in which the low bits of an id give its place. Every operation takes constant time, for any id. Ids
 * may begin anywhere.
 *
 * Bounds: the array has as many places as the stored ids span, rounded up to a power of two. The code that adds ids
 * must limit that span.
 *
 * A `Map` would be slower. JavaScript allocates a new table after about as many additions as the `Map` has entries, and
 * each old table keeps the next one in memory. Once the garbage collector has moved one of them to its old generation,
 * all later tables survive until a full collection. With many calls in flight this took a large part of a client's
 * time.
 */
export class IdRing<Item extends Identified> {
  #places: (Item | undefined)[] = emptyPlaces<Item>(PLACES_MIN);
  #size = 0;

  /** Number of items. */
  get size(): number {
    return this.#size;
  }

  /** Number of consecutive ids that have places of their own. */
  get span(): number {
    return this.#places.length;
  }

  /** The item with this id; `undefined` if there is none. */
  get(id: number): Item | undefined {
    const item = this.#places[this.#placeOf(id)];
    return item !== undefined && item.requestId === id ? item : undefined;
  }

  /** Whether the place of an id is taken, by this id or by another. */
  isTaken(id: number): boolean {
    return this.#places[this.#placeOf(id)] !== undefined;
  }

  /** Adds an item. Its id must not be stored yet. */
  add(item: Item): void {
    while (this.isTaken(item.requestId)) this.#grow();
    this.#places[this.#placeOf(item.requestId)] = item;
    this.#size += 1;
  }

  /** Removes an item. Returns false if it is not stored. */
  delete(item: Item): boolean {
    if (this.get(item.requestId) !== item) return false;
    this.#places[this.#placeOf(item.requestId)] = undefined;
    this.#size -= 1;
    return true;
  }

  /** All present items, in no particular order. */
  values(): Item[] {
    return this.#places.filter((item) => item !== undefined);
  }

  #placeOf(id: number): number {
    return id & (this.#places.length - 1);
  }

  /** Doubles the number of places. Items that do not share a place cannot collide in the larger array either. */
  #grow(): void {
    const items = this.values();
    this.#places = emptyPlaces(2 * this.#places.length);
    for (const item of items) this.#places[this.#placeOf(item.requestId)] = item;
  }
}

interface Identified {
  /** A safe integer that does not change while the item is stored. */
  readonly requestId: number;
}

function emptyPlaces<Item>(count: number): (Item | undefined)[] {
  return new Array<Item | undefined>(count).fill(undefined);
}

const PLACES_MIN = 16;
