import type { Worker } from "./workers.ts";

/**
 * The workers that can take a job, in round-robin order. This is a linked list because workers leave and return after
 * every few jobs. A `Set` used like that becomes slow, since a search from its front passes the deleted entries.
 */
export class RoundRobin {
  #first: Worker | undefined = undefined;
  #last: Worker | undefined = undefined;

  /** Adds a worker at the end, unless the worker is already present. */
  add(worker: Worker): void {
    if (worker.inTurn) return;
    worker.inTurn = true;
    worker.before = this.#last;
    if (this.#last === undefined) this.#first = worker;
    else this.#last.after = worker;
    this.#last = worker;
  }

  /** Removes a worker, if present. */
  remove(worker: Worker): void {
    if (!worker.inTurn) return;
    const { before, after } = worker;
    if (before === undefined) this.#first = after;
    else before.after = after;
    if (after === undefined) this.#last = before;
    else after.before = before;
    worker.inTurn = false;
    worker.before = undefined;
    worker.after = undefined;
  }

  /** Every worker, in round-robin order. */
  *[Symbol.iterator](): Iterator<Worker> {
    for (let worker = this.#first; worker !== undefined; worker = worker.after) yield worker;
  }
}
