import type { StateMachine } from "hawser/server";

/**
 * A state of many items of 1 KiB. The first bytes of an item are its number. Every command replaces one item by itself.
 */
export class Values implements StateMachine {
  readonly #items = new Map<number, Uint8Array>();

  /** Number of items. */
  get size(): number {
    return this.#items.size;
  }

  /** Creates the items of a new state. */
  fill(mebibytes: number): void {
    for (let number = 0; number < mebibytes * 1_024; number++) this.#set(number, new Uint8Array(1_024).fill(number));
  }

  apply(command: Uint8Array, { index }: { readonly index: number }): Uint8Array {
    // Multiplication by a prime number spreads the changes over the whole state.
    this.#set((index * 7_919) % this.#items.size, command);
    return NOTHING;
  }

  query(): Uint8Array {
    return NOTHING;
  }

  snapshot(): Iterable<Uint8Array> {
    return this.#items.values();
  }

  /** The present items. Later commands replace them, but do not change them. */
  view(): Iterable<Uint8Array> {
    return [...this.#items.values()];
  }

  async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    for await (const item of chunks) {
      const [a = 0, b = 0, c = 0, d = 0] = item;
      this.#items.set(((a * 256 + b) * 256 + c) * 256 + d, item);
    }
  }

  #set(number: number, bytes: Uint8Array): void {
    const item = Buffer.from(bytes);
    item.writeUInt32BE(number);
    this.#items.set(number, item);
  }
}

const NOTHING = new Uint8Array(0);
