import { withTimeout } from "../../shared/shell/with-timeout.ts";

/** The time that closing something may still take, for all of its steps together. */
export class Linger {
  readonly #endsAt: number;

  constructor(lingerMs: number) {
    this.#endsAt = performance.now() + lingerMs;
  }

  /** The remaining time in whole milliseconds. */
  get remainingMs(): number {
    return Math.max(0, Math.round(this.#endsAt - performance.now()));
  }

  /** Resolves when `step` resolves or the time is over. */
  async wait(step: Promise<void>): Promise<void> {
    await withTimeout(step, this.remainingMs);
  }
}
