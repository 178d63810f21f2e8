import { Fifo } from "../protocol/collections/fifo.ts";

/** Options of a stream. */
export interface StreamOptions<Item> {
  /** Number of items that may wait for a reader. Beyond it the oldest item is dropped. */
  readonly itemsMax: number;
  /** Called before a reader gets an item that has waited. If it returns a promise, the reader waits for it first. */
  readonly pause?: () => Promise<void> | undefined;
  /** Called with each item that a reader gets. */
  readonly taken?: (item: Item) => void;
  /**
   * Called when a reader leaves its loop, which then also ends the stream. Without this function another loop may
   * continue the stream.
   */
  readonly left?: () => void;
}

/**
 * A queue of items as an async iterable, for a reader that takes them at its own pace. The stream ends for good with
 * `end`. Several readers share the items among them. A reader that leaves loses no item: items that it waited for go to
 * the other readers.
 */
export class Stream<Item> implements AsyncIterable<Item> {
  readonly #options: StreamOptions<Item>;
  readonly #items = new Fifo<Item>();
  /** Readers that wait for an item, in the order in which they came. */
  #waiting: Waiting<Item>[] = [];
  #dropped = 0;
  #end: { readonly error: Error | undefined } | undefined;

  constructor(options: StreamOptions<Item>) {
    this.#options = options;
  }

  /** Number of items that were dropped because the reader was too slow. */
  get dropped(): number {
    return this.#dropped;
  }

  /** Adds an item. */
  push(item: Item): void {
    if (this.#end !== undefined) return;
    const waiting = this.#waiting.shift();
    if (waiting !== undefined) {
      this.#options.taken?.(item);
      waiting.resolve({ done: false, value: item });
      return;
    }
    this.#items.push(item);
    if (this.#items.size <= this.#options.itemsMax) return;
    this.#items.shift();
    this.#dropped += 1;
  }

  /** Drops the items that wait for a reader. */
  clear(): void {
    this.#items.clear();
  }

  /**
   * Ends the stream. Waiting items can still be read. After them each reader's loop throws `error`, if there is one.
   */
  end(error?: Error): void {
    if (this.#end !== undefined) return;
    this.#end = { error };
    for (const { reader, resolve } of this.#waiting.splice(0)) resolve(reader.end(error));
  }

  [Symbol.asyncIterator](): AsyncIterator<Item, undefined> {
    const reader = new Reader();
    return {
      next: () => {
        const pause = this.#items.size > 0 ? this.#options.pause?.() : undefined;
        return pause?.then(() => this.#next(reader)) ?? this.#next(reader);
      },
      return: () => this.#left(reader),
    };
  }

  #next(reader: Reader): Promise<IteratorResult<Item, undefined>> {
    if (reader.isDone) return Promise.resolve(done);
    if (this.#items.size > 0) {
      const item = this.#items.shift() as Item;
      this.#options.taken?.(item);
      return Promise.resolve({ done: false, value: item });
    }
    if (this.#end !== undefined) return Promise.resolve(reader.end(this.#end.error));
    return new Promise((resolve) => this.#waiting.push({ reader, resolve }));
  }

  #left(reader: Reader): Promise<IteratorResult<Item, undefined>> {
    reader.isDone = true;
    const leaving = this.#waiting.filter((waiting) => waiting.reader === reader);
    this.#waiting = this.#waiting.filter((waiting) => waiting.reader !== reader);
    for (const { resolve } of leaving) resolve(done);
    if (this.#options.left !== undefined) {
      this.clear();
      this.end();
      this.#options.left();
    }
    return Promise.resolve(done);
  }
}

/** One loop over a stream. */
class Reader {
  isDone = false;

  /** The reader's result when the stream has ended: first the error, if there is one, then nothing. */
  end(error: Error | undefined): typeof done | Promise<never> {
    if (this.isDone || error === undefined) return done;
    this.isDone = true;
    return Promise.reject(error);
  }
}

interface Waiting<Item> {
  readonly reader: Reader;
  readonly resolve: (result: IteratorResult<Item, undefined> | Promise<never>) => void;
}

const done: { readonly done: true; readonly value: undefined } = { done: true, value: undefined };
