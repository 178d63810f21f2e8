import { limits } from "./limits.ts";

/**
 * Decides how long one connection may occupy the event loop with received data. If other connections were active
 * recently, this time is very short, so that they need not wait for a peer that sends too much. For a single active
 * connection the time is longer, because each change of turns costs system calls.
 */
export class ReadingTurns {
  #lastReader: object | undefined;
  /** When the turn last changed from one connection to another. */
  #changedAt = Number.NEGATIVE_INFINITY;
  /** Number of consecutive pieces of the greatest length that the last reader has taken. */
  #pieces = 0;

  /** Begins the turn for a piece that `reader` has received. Returns the milliseconds that it may take. */
  begin(reader: object, now: number): number {
    if (reader !== this.#lastReader) {
      if (this.#lastReader !== undefined) this.#changedAt = now;
      this.#lastReader = reader;
      this.#pieces = 0;
    }
    return this.#isShared(now) ? limits.receiveBurstMs : limits.loneReceiveBurstMs;
  }

  /** Whether the reader, which probably has more to read, may continue before the others. */
  mayReadOn(now: number): boolean {
    if (this.#isShared(now)) return false;
    this.#pieces = (this.#pieces + 1) % lonePiecesMax;
    return this.#pieces !== 0;
  }

  #isShared(now: number): boolean {
    return now - this.#changedAt < sharedForMs;
  }
}

/** A connection counts as the only active one after this time without another reader. */
const sharedForMs = 10_000;
/** Number of pieces of 64 KiB that the only active connection reads in a row. They take about a millisecond. */
const lonePiecesMax = 16;
