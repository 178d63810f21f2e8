/**
 * Bytes that arrive in pieces and leave from the front. Its memory follows the bytes, however small a peer makes the pieces. It
 * never overwrites bytes, so views of them stay valid.
 */
export class ByteQueue {
  #store: Uint8Array = nothing;
  #start = 0;
  #end = 0;
  /** The store is the last piece itself, which saves a copy if it is used up at once. */
  #isBorrowed = false;

  get length(): number {
    return this.#end - this.#start;
  }

  view(from = 0, to: number = this.length): Uint8Array {
    return this.#store.subarray(this.#start + from, this.#start + to);
  }

  /** Adds a piece that will probably be used up at once. Call `shrink` if it is not. */
  append(piece: Uint8Array): void {
    if (this.length === 0) this.#use(piece, piece.length, true);
    else this.collect(piece);
  }

  /** Adds a copy of a piece, which may be a view of much more memory. */
  collect(piece: Uint8Array): void {
    if (this.#end + piece.length > this.#store.length) this.#move(2 * this.length + piece.length);
    this.#store.set(piece, this.#end);
    this.#end += piece.length;
  }

  drop(count: number): void {
    this.#start += count;
    if (this.length === 0) this.#use(nothing, 0, false);
  }

  /**
   * Prepares the remaining bytes for a wait. They are copied out of the piece, whose owner may reuse it, and unneeded
   * memory is released.
   */
  shrink(): void {
    if (this.#isBorrowed || this.#store.length > 4 * this.length) this.#move(this.length);
  }

  #move(capacity: number): void {
    const store = capacity === 0 ? nothing : new Uint8Array(capacity);
    store.set(this.view());
    this.#use(store, this.length, false);
  }

  #use(store: Uint8Array, length: number, isBorrowed: boolean): void {
    this.#store = store;
    this.#start = 0;
    this.#end = length;
    this.#isBorrowed = isBorrowed;
  }
}

const nothing = new Uint8Array(0);
