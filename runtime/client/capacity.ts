import { Fifo } from "../protocol/collections/fifo.ts";
import { inNextTurn } from "../shared/shell/next-turn.ts";
import { onAbort } from "./signals.ts";

/**
 * Callers that wait for capacity for one more call, first come, first served.
 *
 * An admitted caller must make its call in the same turn of the event loop; otherwise the capacity goes to others. Each
 * permit reserves capacity for a payload of the greatest length. The call replaces that reservation with its real
 * length, which may admit the next caller at once.
 */
export class Capacity {
  readonly #freeSlots: () => number;
  readonly #waiting = new Fifo<Waiter>();
  /** Callers that were admitted in this turn and have not made their call yet. */
  #permits = 0;
  #isTurnWatched = false;

  /** `room` returns how many more calls fit now. */
  constructor(room: () => number) {
    this.#freeSlots = room;
  }

  /** Resolves when there is capacity; rejects with the signal's reason. */
  wait(signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      let release = (): void => {};
      const waiter: Waiter = {
        admit() {
          release();
          resolve();
        },
      };
      if (signal !== undefined) {
        release = onAbort(signal, () => {
          release();
          waiter.admit = undefined;
          reject(signal.reason);
        });
      }
      this.#waiting.push(waiter);
      this.admit();
    });
  }

  /** Notes that a call was made, with or without a permit. A short call leaves capacity for the next caller. */
  called(): void {
    if (this.#permits > 0) this.#permits -= 1;
    this.admit();
  }

  /** Admits as many waiting callers as there is capacity for. Call this whenever capacity may have grown. */
  admit(): void {
    if (this.#waiting.size === 0) return;
    for (let room = this.#freeSlots() - this.#permits; room > 0 && this.#waiting.size > 0;) {
      const admit = this.#waiting.shift()?.admit;
      if (admit === undefined) continue;
      room -= 1;
      this.#permit();
      admit();
    }
  }

  /** Admits every waiting caller, because the client has ended. Their next calls fail and give the reason. */
  end(): void {
    for (const { admit } of this.#waiting.takeAll()) admit?.();
  }

  #permit(): void {
    this.#permits += 1;
    if (this.#isTurnWatched) return;
    this.#isTurnWatched = true;
    inNextTurn(() => this.#turnEnded());
  }

  #turnEnded(): void {
    this.#isTurnWatched = false;
    this.#permits = 0;
    this.admit();
  }
}

interface Waiter {
  /** Admits the caller; `undefined` when the caller has given up. */
  admit: (() => void) | undefined;
}
