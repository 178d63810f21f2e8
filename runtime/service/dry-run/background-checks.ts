import { BatchPauses } from "../../shell/time-slice.ts";

/** A task that yields after each batch. */
export type Work<Result = void> = Generator<undefined, Result, undefined>;

/** A part of a dry run whose time grows with the state. */
export interface BackgroundCheck {
  /** Checks all that was stored when the check was made. */
  scan(): Work;
  /** Checks what has changed since the scan, or since the last call. */
  catchUp(): Work;
  /** Frees the check's copies. A second call does nothing. */
  release(): void;
}

/**
 * Runs the checks of a dry run while commands continue. No entry may come between the dry run's verdict and the change of
 * version, so the checks catch up until about one batch is left for the verdict.
 */
export class BackgroundChecks {
  readonly #checks: BackgroundCheck[] = [];
  readonly #countChanges: () => number;

  /** `countChanges` gives the number of rows that commands have changed so far. */
  constructor(countChanges: () => number) {
    this.#countChanges = countChanges;
  }

  async scan<Check extends BackgroundCheck>(check: Check): Promise<Check> {
    this.#checks.push(check);
    await runInBackground(check.scan());
    return check;
  }

  /**
   * The checks must be faster than the commands. So the more rows the commands have changed in a pause, the more batches
   * run before the next one.
   */
  async catchUp(): Promise<void> {
    const pauses = new BatchPauses(CATCH_UP_PAUSE_MS_MAX);
    let batchesPerTurn = 1;
    for (let round = 0, hasPaused = true; hasPaused && round < ROUNDS_MAX; round++) {
      hasPaused = false;
      let batches = 0;
      for (const check of this.#checks) {
        for (const _ of check.catchUp()) {
          if (++batches < batchesPerTurn) continue;
          const changesBefore = this.#countChanges();
          await pauses.afterBatch();
          const items = (this.#countChanges() - changesBefore) * ITEMS_PER_CHANGE;
          batchesPerTurn = Math.min(Math.ceil(items / BATCH_ITEMS), BATCHES_PER_TURN_MAX);
          batches = 0;
          hasPaused = true;
        }
      }
    }
  }

  release(): void {
    for (const check of this.#checks.splice(0)) check.release();
  }
}

export function* inBatches<Item>(items: Iterable<Item>, visit: (item: Item) => void): Work {
  let count = 0;
  for (const item of items) {
    visit(item);
    count += 1;
    if (count % BATCH_ITEMS === 0) yield;
  }
}

export async function runInBackground(work: Work): Promise<void> {
  const pauses = new BatchPauses();
  for (const _ of work) await pauses.afterBatch();
}

export function runAtOnce(work: Work): void {
  while (work.next().done !== true);
}

export const BATCH_ITEMS = 500;
const BATCHES_PER_TURN_MAX = 32;
/** A changed row is undone, migrated and checked. Four times that work leaves each round a quarter of the previous one. */
const ITEMS_PER_CHANGE = 12;
const ROUNDS_MAX = 6;
/** A pause that grew with the turn would give the commands the time that the checks have gained. */
const CATCH_UP_PAUSE_MS_MAX = 20;
