import type { CallWatcher } from "../../../protocol/replicated/call-watcher.ts";
import { HandlerFault, unreadFaultAt } from "../../../protocol/replicated/handler-fault.ts";
import { textOfThrown } from "../../../protocol/shared/thrown-text.ts";
import { warn } from "../../../shared/shell/call-safely.ts";
import { inMicrotask } from "../../../shared/shell/next-turn.ts";
import { inOrigin, type Origin } from "../../../shared/shell/origins.ts";
import type { Wrapper } from "../../../shared/shell/platform.ts";

/** Owns what the calls of one handler leave behind. None of it changes a call's outcome, so members and replays agree. */
export class HandlerOrigin implements Origin {
  readonly #path: string;
  readonly #watchers: readonly CallWatcher[];
  #hasWarned = false;

  constructor(path: string, watchers: readonly CallWatcher[]) {
    this.#path = path;
    this.#watchers = watchers;
  }

  failed(error: unknown): void {
    // Such a fault has failed its call or its request, and was reported then.
    if (!(error instanceof HandlerFault)) this.#report(`${this.#path} ${FAILED}`, error);
  }

  /** The call goes on, because a logger may send its lines in batches, and each member would then fail another call. */
  refuseNetwork(what: string, wrapper: Wrapper): Error {
    const problem = `${this.#path} ${what}, ${SENDS_NOTHING}`;
    const error = unreadFaultAt(problem, wrapper);
    // An event reads the stack, which runs regular expressions and the program's code. That could change the call's result.
    inOrigin(undefined, () => inMicrotask(() => this.#report(problem, error)));
    return error;
  }

  #report(problem: string, error: unknown): void {
    for (const watcher of this.#watchers) watcher.leftBehind?.({ handler: this.#path, problem, error });
    // A replay outside of a server has no log.
    if (this.#watchers.length > 0 || this.#hasWarned) return;
    this.#hasWarned = true;
    warn(error instanceof HandlerFault ? problem : `${problem}: ${textOfThrown(error)}`);
  }
}

const FAILED = "has left work behind, which has failed. A handler cannot await, so add a job for such work";
const SENDS_NOTHING =
  "which sends nothing, because each member and each replay would send it again: add a job. If the request is a route's or a job's, keep the handler from calling the debounced function or the queue that they share";
