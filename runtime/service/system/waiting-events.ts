import type { Event } from "../../../generated/tables/messages.ts";
import type { Transactor } from "../transactor.ts";
import type { SystemRow, SystemTables } from "./system-tables.ts";

export type Waiting = SystemRow<"Waiting">;

/**
 * The timers, ends of jobs and events of sessions whose handlers have met a table that a migration has closed. They have not
 * failed. They run in their order before the tables open, so no later command overtakes them there.
 *
 * A waiting event has no timer in the replicated state. Until it has run, its timer or job is closed like a table.
 */
export class WaitingEvents {
  /** Whether the waiting events are running, with the tables open for them. */
  isResuming = false;
  readonly #calls: Transactor;
  readonly #tables: SystemTables;

  constructor(calls: Transactor, tables: SystemTables) {
    this.#calls = calls;
    this.#tables = tables;
  }

  /** Whether an event that meets a closed table waits here. Otherwise it is retried like a failure. */
  get isAccepting(): boolean {
    return this.#calls.database.keepsOrder && !this.isResuming;
  }

  /** The position of the newest event; 0 if none waits. */
  get newest(): number {
    return this.#tables.waiting.first({ reverse: true })?.position ?? 0;
  }

  /** The oldest event with this name. */
  get(name: string): Waiting | undefined {
    return this.#tables.waiting.size === 0 ? undefined : this.#tables.waiting.firstInIndex(name);
  }

  add(name: string, event: Event): void {
    this.#tables.waiting.put({ position: this.newest + 1, name, event });
  }

  /** Returns false if no event has this name. */
  remove(name: string): boolean {
    const waiting = this.get(name);
    return waiting !== undefined && this.#tables.waiting.delete(waiting.position);
  }

  /** Throws the error of a closed table if a handler uses a timer or a job whose event waits. */
  checkOpen(name: string, what: "timer" | "job"): void {
    const { database } = this.#calls;
    if (this.get(name) !== undefined && !database.opensAll && !this.isResuming)
      throw database.closedError(`that a ${what} waits for`);
  }
}
