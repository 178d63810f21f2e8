import { nextTurn } from "./next-turn.ts";

/** Divides a long loop into slices of time, between which timers and sockets get their turn. */
export class TimeSlice {
  readonly #lengthMs: number;
  #endsAt: number;

  constructor(lengthMs: number) {
    this.#lengthMs = lengthMs;
    this.#endsAt = performance.now() + lengthMs;
  }

  get isOver(): boolean {
    return performance.now() >= this.#endsAt;
  }

  /** Yields to the event loop, and starts the next slice. */
  async next(): Promise<void> {
    await nextTurn();
    this.#endsAt = performance.now() + this.#lengthMs;
  }
}
