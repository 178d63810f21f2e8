import type { Event } from "../../../../../generated/tables/messages.ts";
import type { SystemRow, SystemTables } from "../../system/system-tables.ts";
import type { Transactor } from "../../transactions/transactor.ts";

export type Waiting = SystemRow<"Waiting">;

/**
 * The timers, job completions and session events whose handlers have hit a table that a migration has locked. They have not
 * failed. They run in order before the tables are unlocked, so no later command overtakes them on those tables.
 *
 * A waiting event has no timer in the replicated state. Until it has run, its timer or job is locked like a table.
 */
export class WaitingEvents {
  /** Whether the waiting events are running, with the tables unlocked for them. */
  isResuming = false;
  readonly #calls: Transactor;
  readonly #tables: SystemTables;

  constructor(calls: Transactor, tables: SystemTables) {
    this.#calls = calls;
    this.#tables = tables;
  }

  /** Whether an event that hits a locked table waits here. Otherwise it is retried like a failure. */
  get isAccepting(): boolean {
    return this.#calls.database.keepsOrder && !this.isResuming;
  }

  /** The oldest event with this name. */
  get(name: string): Waiting | undefined {
    return this.#tables.waiting.size === 0 ? undefined : this.#tables.waiting.firstInIndex(name);
  }

  /** Adds an event behind all others. */
  add(name: string, event: Event): void {
    const at = event.type === "Timer" ? event.dueAt : this.#calls.context.atUnixMs;
    this.insert(name, event, Math.max(at, this.#tables.waiting.first({ reverse: true })?.at ?? at));
  }

  /** Adds an event behind those up to a time. */
  insert(name: string, event: Event, at: number): void {
    const { waiting } = this.#tables;
    waiting.put({ at, position: (waiting.first({ prefix: [at], reverse: true })?.position ?? 0) + 1, name, event });
  }

  /** Returns false if no event has this name. */
  remove(name: string): boolean {
    const waiting = this.get(name);
    return waiting !== undefined && this.#tables.waiting.delete(waiting.at, waiting.position);
  }

  /**
   * Throws the error of a locked table for a timer or a job whose event waits, and for a timer that the migration has
   * changed.
   */
  checkOpen(name: string, what: "timer" | "job"): void {
    const { database } = this.#calls;
    if (!this.isAccepting || database.opensAll) return;
    if (this.get(name) ?? this.#tables.undoTimers.get(name)) throw database.closedError(`of this ${what}`);
  }
}
