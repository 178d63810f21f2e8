/**
 * Memory that the connections of a process share. Beyond its limit, the connections that joined first are closed. Refusing the
 * newest one instead would let peers that stall shut all others out.
 */
export class MemoryPool {
  readonly #bytesMax: () => number;
  readonly #held = new Map<Holder, number>();
  #allBytes = 0;

  constructor(bytesMax: () => number) {
    this.#bytesMax = bytesMax;
  }

  /** Notes how many bytes a connection holds now. It keeps its place in the order. */
  hold(holder: Holder, byteLength: number): void {
    this.#allBytes += byteLength - (this.#held.get(holder) ?? 0);
    this.#held.set(holder, byteLength);
    const bytesMax = this.#bytesMax();
    // One connection alone has limits of its own, which a program may have set higher.
    while (this.#allBytes > bytesMax && this.#held.size > 1) {
      const [oldest] = this.#held.keys();
      this.release(oldest as Holder);
      oldest?.evict();
    }
  }

  release(holder: Holder): void {
    this.#allBytes -= this.#held.get(holder) ?? 0;
    this.#held.delete(holder);
  }
}

export interface Holder {
  /** Ends the connection, and so frees its memory. It can be called during `hold` of any connection. */
  evict(): void;
}
