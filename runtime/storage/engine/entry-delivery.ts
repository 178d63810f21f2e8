import { Fifo } from "../../protocol/collections/fifo.ts";
import { inMicrotask } from "../../shared/shell/next-turn.ts";
import { TimeSlice } from "../../shared/shell/time-slice.ts";
import type { Entry } from "./consensus.ts";
import { limits } from "./limits.ts";

/**
 * Delivers committed entries to the application, in order and one at a time, and waits for the promise of each.
 *
 * Entries that arrive while the application is busy wait here. An application whose `onEntry` returns nothing is called
 * in bursts of `limits.applyBurstMs` with a turn of the event loop between them, so that a long queue delays no timer.
 *
 * Errors: an error that `apply` throws is passed to `failed` once, and nothing is delivered afterwards. Every pending
 * `reached` is rejected with it.
 */
export class EntryDelivery {
  readonly #apply: (entry: Entry) => void | Promise<void>;
  readonly #failed: (error: unknown) => void;
  readonly #waiting = new Fifo<Entry>();
  readonly #watchers = new Fifo<{ readonly index: number; resolve(): void; reject(error: unknown): void }>();
  #appliedIndex = 0;
  #deliveredIndex = 0;
  #running = false;
  #ended: { readonly error: unknown } | undefined;

  constructor(apply: (entry: Entry) => void | Promise<void>, failed: (error: unknown) => void) {
    this.#apply = apply;
    this.#failed = failed;
  }

  /** Index of the last entry that the application has handled, or that its snapshot contains. */
  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  /**
   * Index of the last entry that the application received. The application may still be handling that entry, or storing a
   * snapshot after it.
   */
  get deliveredIndex(): number {
    return this.#deliveredIndex;
  }

  /** Notes that the application has the state as of entry `index`. Call this only while nothing waits. */
  restored(index: number): void {
    this.#appliedIndex = index;
    this.#deliveredIndex = index;
  }

  /** Queues entries. Their delivery begins in a later microtask, never inside this call. */
  push(entries: Iterable<Entry>): void {
    if (this.#ended !== undefined) return;
    for (const entry of entries) this.#waiting.push(entry);
    if (this.#running || this.#waiting.size === 0) return;
    this.#running = true;
    inMicrotask(() => void this.#run());
  }

  /**
   * Resolves when entry `index` was applied. Callers must pass the last committed entry, so that `index` never
   * decreases.
   */
  reached(index: number): Promise<void> {
    if (this.#ended !== undefined) return Promise.reject(this.#ended.error);
    if (index <= this.#appliedIndex) return Promise.resolve();
    return new Promise((resolve, reject) => {
      this.#watchers.push({ index, resolve, reject });
    });
  }

  /** Stops the delivery, and rejects every pending `reached` with `error`. */
  end(error: unknown): void {
    if (this.#ended !== undefined) return;
    this.#ended = { error };
    this.#waiting.clear();
    for (const watcher of this.#watchers.takeAll()) watcher.reject(error);
  }

  async #run(): Promise<void> {
    try {
      const slice = new TimeSlice(limits.applyBurstMs);
      for (let entry = this.#waiting.shift(); entry !== undefined; entry = this.#waiting.shift()) {
        this.#deliveredIndex = entry.index;
        const applied = this.#apply(entry);
        if (applied !== undefined) await applied;
        if (this.#ended !== undefined) return;
        this.#appliedIndex = entry.index;
        this.#notify();
        if (slice.isOver) await slice.next();
      }
    } catch (error) {
      if (this.#ended !== undefined) return;
      this.end(error);
      this.#failed(error);
    } finally {
      this.#running = false;
    }
  }

  /** The committed index only grows, so the watcher that came first waits for the lowest index. */
  #notify(): void {
    while (this.#watchers.first !== undefined && this.#watchers.first.index <= this.#appliedIndex) {
      this.#watchers.shift()?.resolve();
    }
  }
}
