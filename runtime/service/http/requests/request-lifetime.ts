import type { Problem } from "../problem.ts";

/** The reason for a refusal, or a promise of it if the member must catch up first. The promise never rejects. */
type Refusal = Problem | Promise<Problem>;

/**
 * The lifetime of a watch or a poll. It is not an `AbortController`, because that would create a signal, an event, and an
 * error with a stack, which cost more than the rest of a poll.
 */
export class RequestLifetime {
  #listeners: (() => void)[] | undefined = [];
  #refusal: Refusal | undefined;

  get isOver(): boolean {
    return this.#listeners === undefined;
  }

  /** Why the watch or poll was ended, if its caller must be told. */
  get refusal(): Refusal | undefined {
    return this.#refusal;
  }

  /** Calls `ended` when the watch or poll ends, or at once if it already has. */
  whenOver(ended: () => void): void {
    if (this.#listeners === undefined) ended();
    else this.#listeners.push(ended);
  }

  /** Only the first call counts. */
  end(refusal?: Refusal): void {
    const listeners = this.#listeners;
    if (listeners === undefined) return;
    this.#listeners = undefined;
    this.#refusal = refusal;
    for (const ended of listeners) ended();
  }
}
