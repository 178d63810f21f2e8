import type { ServerEndpointLimits } from "./limits.ts";
import type { PendingRead } from "./pending-reads.ts";

type Query = PendingRead & { readonly type: "query" };

/**
 * Limits the results that one read barrier produces. All of them are in memory before a transport sees the first, so
 * thousands of queries with long results would take gigabytes. Beyond the limit, a caller that has had a long result waits
 * for the next barrier. By then that caller's connection has taken the results or was closed, and other callers have not
 * been held up.
 */
export class AnswerBudget {
  readonly #limits: ServerEndpointLimits;
  #bytes = 0;
  #served: Set<string> | undefined;

  constructor(limits: ServerEndpointLimits) {
    this.#limits = limits;
  }

  postpones(query: Query): boolean {
    return this.#bytes >= this.#limits.barrierAnswerBytesMax && this.#served?.has(callerOf(query)) === true;
  }

  spend(query: Query, byteLength: number): void {
    this.#bytes += byteLength;
    if (byteLength < this.#limits.longAnswerBytesMin) return;
    this.#served ??= new Set();
    this.#served.add(callerOf(query));
  }
}

function callerOf({ account, sessionId }: Query): string {
  return account ?? sessionId;
}
