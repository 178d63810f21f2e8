import type { CallWatcher, HandlerName, HandlerWarning } from "../../protocol/replicated/call-watcher.ts";
import { isCalledByLibrary } from "../../shell/platform.ts";

export interface PendingWarning extends HandlerWarning {
  /** Whether the warning is left out if a library has caused it. */
  readonly sparesLibraries?: boolean;
}

/**
 * Collects warnings during a call, and passes them to the watchers after it. Reading a stack runs regular expressions and
 * the program's `prepareStackTrace`, which could change the call's result.
 */
export class HandlerWarnings {
  readonly pending: (readonly [HandlerName, PendingWarning])[] = [];
  readonly #watchers: readonly CallWatcher[];
  readonly #counts: Record<HandlerWarning["topic"], number[]> = {
    clock: [],
    fetch: [],
  };

  constructor(watchers: readonly CallWatcher[]) {
    this.#watchers = watchers;
  }

  /**
   * Counts a mistake, and says whether to report it. Each needs a stack, which takes longer than most calls. So the first
   * ones are reported, and then a sample, to find other lines.
   */
  isDue({ number }: HandlerName, topic: HandlerWarning["topic"]): boolean {
    const count = (this.#counts[topic][number] ?? 0) + 1;
    this.#counts[topic][number] = count;
    if (this.#watchers.length === 0 || this.pending.length >= PENDING_MAX) return false;
    return count < SAMPLE_EVERY || count % SAMPLE_EVERY === 0;
  }

  report(): void {
    for (const [handler, warning] of this.pending.splice(0)) {
      if (warning.sparesLibraries && isCalledByLibrary(warning.error)) continue;
      for (const watcher of this.#watchers) watcher.warned?.(handler, warning);
    }
  }
}

/** A prime number, so that the samples do not all fall on the same line of a handler. */
const SAMPLE_EVERY = 101;
/** An endless loop must not fill the heap with warnings. */
const PENDING_MAX = 1_000;
