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

  async scan<Check extends BackgroundCheck>(check: Check): Promise<Check> {
    this.#checks.push(check);
    await runInBackground(check.scan());
    return check;
  }

  async catchUp(): Promise<void> {
    const pauses = new BatchPauses();
    // Longer turns let the checks overtake commands that change rows faster than one batch in a turn.
    for (let batchesPerTurn = 1; batchesPerTurn <= BATCHES_PER_TURN_MAX; batchesPerTurn *= 2) {
      let batches = 0;
      for (const check of this.#checks) {
        for (const _ of check.catchUp()) {
          batches += 1;
          if (batches % batchesPerTurn === 0) await pauses.afterBatch();
        }
      }
      if (batches <= batchesPerTurn) return;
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
