import type { OrderedReader, OrderedStore } from "../ordered-store.ts";

/**
 * Closes a reader when its last user has released it. Handlers may drop an iterator without a sign, so it is also closed
 * when this object is collected.
 */
export class Shared<Reader extends OrderedReader = OrderedReader> {
  readonly reader: Reader;
  #users = 1;

  constructor(reader: Reader) {
    this.reader = reader;
    forgotten.register(this, reader, this);
  }

  retain(): this {
    this.#users += 1;
    return this;
  }

  release(): void {
    this.#users -= 1;
    if (this.#users > 0) return;
    forgotten.unregister(this);
    this.reader.close();
  }
}

/** Gives one pin of a store to all copies that are made between two of its changes. */
export class Pins {
  readonly #store: OrderedStore;
  #current: Shared | undefined;

  constructor(store: OrderedStore) {
    this.#store = store;
  }

  take(): Shared {
    this.#current ??= new Shared(this.#store.pin());
    return this.#current.retain();
  }

  changed(): void {
    const outdated = this.#current;
    this.#current = undefined;
    outdated?.release();
  }
}

const forgotten = new FinalizationRegistry<OrderedReader>((reader) => reader.close());
