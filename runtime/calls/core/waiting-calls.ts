import type { Progress } from "./call.ts";
import { Chain } from "./chain.ts";
import type { Flow } from "./flows.ts";
import type { IdTable } from "./id-table.ts";

/** A call that can be sent, with a free id. */
export interface ReadyCall {
  readonly progress: Progress;
  readonly id: unknown;
}

/** Calls that are not sent yet. Each flow has a queue, so that a flow without free ids does not hold up the others. */
export class WaitingCalls {
  readonly #queues = new Map<Flow | undefined, Chain<Progress>>();

  add(progress: Progress): void {
    const { flow } = progress.call;
    if (!this.#queues.has(flow)) this.#queues.set(flow, new Chain());
    progress.queued = this.#queues.get(flow)?.add(progress);
  }

  /** Does nothing if the call does not wait. */
  delete({ call, queued }: Progress): void {
    if (queued?.isInChain) this.#queues.get(call.flow)?.delete(queued);
  }

  oldestReady(ids: IdTable<Progress>): ReadyCall | undefined {
    let oldest: ReadyCall | undefined;
    for (const { first: progress } of this.#queues.values()) {
      if (progress === undefined || (oldest !== undefined && oldest.progress.number < progress.number)) continue;
      const { flow } = progress.call;
      const free = flow === undefined ? { id: undefined } : ids.findFree(flow, progress.id);
      if (free !== undefined) oldest = { progress, id: free.id };
    }
    return oldest;
  }
}
