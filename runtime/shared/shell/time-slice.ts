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

/**
 * Yields to the event loop between batches that cannot be divided. A request to etcd takes several turns, so with one turn
 * after each slow batch it would time out, and the leader would resign.
 */
export class BatchPauses {
  readonly #pauseMsMax: number;
  #batchStartedAt = performance.now();

  constructor(pauseMsMax: number = Number.POSITIVE_INFINITY) {
    this.#pauseMsMax = pauseMsMax;
  }

  async afterBatch(): Promise<void> {
    const now = performance.now();
    const batchMs = now - this.#batchStartedAt;
    const endsAt = batchMs < SLOW_BATCH_MS ? now : now + Math.min(batchMs * PAUSE_FRACTION, this.#pauseMsMax);
    // A timer would never fire in a service's test that fakes timers.
    do await nextTurn();
    while (performance.now() < endsAt);
    this.#batchStartedAt = performance.now();
  }
}

const SLOW_BATCH_MS = 50;
const PAUSE_FRACTION = 0.25;
