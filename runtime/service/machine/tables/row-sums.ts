import type { SumsSummary } from "../../../../generated/state/messages.ts";
import type { RowText } from "./row-text.ts";

/**
 * The size and the digest of all rows. Both are sums, so a change costs only its own row, and the order of changes does
 * not matter. The digest finds accidents, but it is not cryptographic.
 */
export class RowSums {
  /** The bytes that count against `limits.tablesBytesMax`. */
  bytes = 0;
  /** The heap that the rows take with their keys and indexes. `StoredTable` counts it. */
  heapBytes = 0;
  #low = 0;
  #high = 0;
  readonly #digest = new Uint8Array(8);
  readonly #view = new DataView(this.#digest.buffer);

  /** Returns the digest. Its bytes are valid until the next call. */
  digest(): Uint8Array {
    this.#view.setInt32(0, this.#high);
    this.#view.setInt32(4, this.#low);
    return this.#digest;
  }

  get summary(): SumsSummary {
    return { bytes: this.bytes, heapBytes: this.heapBytes, low: this.#low, high: this.#high };
  }

  set summary({ bytes, heapBytes, low, high }: SumsSummary) {
    this.bytes = bytes;
    this.heapBytes = heapBytes;
    this.#low = low;
    this.#high = high;
  }

  copyFrom(other: RowSums): void {
    this.summary = other.summary;
  }

  /** Adds a row with the sign 1, and removes it with -1. Logs contain digests of these sums, so the hash never changes. */
  count(row: RowText, sign: 1 | -1): void {
    let a = 0x811c9dc5 | 0;
    let b = 0x2545f491;
    for (let at = 0; at < row.length; at++) {
      const byte = row.charCodeAt(at);
      a = Math.imul(a ^ byte, 0x01000193);
      b = Math.imul(b ^ byte, 0x5bd1e995);
      b ^= b >>> 15;
    }
    a = Math.imul(a ^ (a >>> 16) ^ b, 0x7feb352d);
    this.#low = (this.#low + sign * (a ^ (a >>> 15))) | 0;
    this.#high = (this.#high + sign * b) | 0;
    this.bytes += sign * weightOf(row);
  }
}

/**
 * The size that a row counts for against `limits.tablesBytesMax`. Members must agree on when tables are full, so this
 * formula must never change.
 */
export function weightOf(row: RowText | undefined): number {
  return row === undefined ? 0 : row.length + 64;
}
