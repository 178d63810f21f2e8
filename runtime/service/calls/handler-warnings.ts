import type { CallWatcher, HandlerName, HandlerWarning } from "../../protocol/replicated/call-watcher.ts";
import { observePlatform } from "../../shell/platform.ts";

/** Passes warnings about handlers to the watchers. Each needs a stack, which takes longer than most calls. */
export class HandlerWarnings {
  readonly #watchers: readonly CallWatcher[];
  readonly #counts: Record<HandlerWarning["topic"], number[]> = { budget: [], clock: [], randomness: [] };

  constructor(watchers: readonly CallWatcher[]) {
    this.#watchers = watchers;
  }

  /** Counts a mistake, and says whether to report it: each of the first ones, and then a sample, to find other lines. */
  isDue({ number }: HandlerName, topic: HandlerWarning["topic"]): boolean {
    const count = (this.#counts[topic][number] ?? 0) + 1;
    this.#counts[topic][number] = count;
    return this.#watchers.length > 0 && (count < SAMPLE_EVERY || count % SAMPLE_EVERY === 0);
  }

  /** Reports in the middle of the call, because a call that reads without a limit may never return. */
  report(handler: HandlerName, warning: HandlerWarning): void {
    const running = observePlatform(undefined);
    try {
      for (const watcher of this.#watchers) watcher.warned?.(handler, warning);
    } finally {
      observePlatform(running);
    }
  }
}

/** A prime number, so that the samples do not all fall on the same line of a handler. */
const SAMPLE_EVERY = 101;
