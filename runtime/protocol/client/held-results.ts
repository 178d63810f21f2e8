import type { Call } from "./call.ts";
import type { ClientOutput } from "./client-output.ts";

interface Held {
  readonly call: Call;
  readonly result: Uint8Array;
  readonly firstIndex?: number;
}

/**
 * Holds back command results until the client's watches reflect the commands. The commands are applied, so none of them can
 * fail.
 */
export class HeldResults {
  /** The first timeout of a call, in monotonic milliseconds. */
  nextDeadline: number | undefined;
  readonly #output: ClientOutput;
  #held: Held[] = [];

  constructor(output: ClientOutput) {
    this.#output = output;
  }

  add(held: Held): void {
    this.#held.push(held);
    this.nextDeadline = Math.min(this.nextDeadline ?? Infinity, held.call.timeoutAt);
  }

  /** Resolves all calls, or those that are `due`. */
  release(isDue?: (call: Call) => boolean): void {
    const all = this.#held;
    if (all.length === 0) return;
    this.#held = [];
    this.nextDeadline = undefined;
    for (const held of all) {
      if (isDue?.(held.call) === false) this.add(held);
      else this.#output.add({ type: "resolve", ...held, wasHeld: true });
    }
  }
}
