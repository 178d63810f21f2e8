/** Where an item is in its chain. */
export interface Place<Item> {
  readonly item: Item;
  isInChain: boolean;
  previous: Place<Item> | undefined;
  next: Place<Item> | undefined;
}

/**
 * Items in the order in which they were added, each of which can leave in constant time: a doubly linked list.
 *
 * A `Set` does that too, but V8 rebuilds one that gains and loses an item for each call. Each old table refers to the next,
 * so once one has reached the old generation, the collector must keep and copy all later ones with their items.
 */
export class Chain<Item> {
  #first: Place<Item> | undefined;
  #last: Place<Item> | undefined;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get first(): Item | undefined {
    return this.#first?.item;
  }

  add(item: Item): Place<Item> {
    const place = { item, isInChain: true, previous: this.#last, next: undefined };
    if (this.#last === undefined) this.#first = place;
    else this.#last.next = place;
    this.#last = place;
    this.#size++;
    return place;
  }

  /** Does nothing if the item has left already. */
  delete(place: Place<Item> | undefined): void {
    if (!place?.isInChain) return;
    const { previous, next } = place;
    if (previous === undefined) this.#first = next;
    else previous.next = next;
    if (next === undefined) this.#last = previous;
    else next.previous = previous;
    place.isInChain = false;
    place.previous = undefined;
    place.next = undefined;
    this.#size--;
  }

  /** Visits the items that are in the chain now, unless they have left before their turn. */
  forEach(visit: (item: Item) => void): void {
    for (const place of this.#places()) if (place.isInChain) visit(place.item);
  }

  toArray(): Item[] {
    return this.#places().map(({ item }) => item);
  }

  #places(): Place<Item>[] {
    const places = new Array<Place<Item>>(this.#size);
    for (let place = this.#first, index = 0; place !== undefined; place = place.next) places[index++] = place;
    return places;
  }
}
