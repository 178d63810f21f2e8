import { CHEAP_BYTES_MAX } from "../shared/own-bytes.ts";

/**
 * Allocates memory for the results of commands that are applied together. Each result is copied at once, because the
 * state machine may reuse its buffer for the next one. Nothing else shares this memory, so the results that are stored
 * for an idle session keep no other data in memory.
 *
 * Results of more than `CHEAP_BYTES_MAX` share one buffer, which is allocated for as many results as are expected.
 */
export class ResultMemory {
  #piece: Uint8Array = NO_MEMORY;
  /** The `ArrayBuffer` of `#piece`. It is cached because reading the property takes as long as a copy. */
  #memory: ArrayBufferLike = NO_MEMORY.buffer;
  #used = 0;

  /** Copies a result. `expected`: the number of results still to come, including this one. */
  copy(result: Uint8Array, expected: number): Uint8Array {
    const { length } = result;
    if (length <= CHEAP_BYTES_MAX) return new Uint8Array(result);
    if (this.#used + length > this.#piece.length) {
      const pieceBytes = Math.min(length * expected, PIECE_BYTES_MAX);
      if (pieceBytes < 2 * length) return new Uint8Array(result);
      this.#piece = Buffer.allocUnsafeSlow(pieceBytes);
      this.#memory = this.#piece.buffer;
      this.#used = 0;
    }
    const start = this.#used;
    this.#piece.set(result, start);
    this.#used = start + length;
    return new Uint8Array(this.#memory, start, length);
  }
}

const NO_MEMORY = new Uint8Array(0);
/** A shared buffer is at most this long, which bounds the memory that one remaining result can keep. */
const PIECE_BYTES_MAX = 16 * 1024;
