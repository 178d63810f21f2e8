import type { WorkId } from "../protocol/replicated/state-machine.ts";
import type { ServiceTypes } from "./definition.ts";

/**
 * What only a service has whose schema has `systemTables`. Other services may build contexts of their own, which lack it.
 * The condition chooses a key, because the compiler lets a function that is generic in `Types` assign nothing to a conditional type.
 */
export type WithSystemTables<Types extends ServiceTypes, Extra, Otherwise = unknown> = {
  readonly with: Extra;
  readonly without: Otherwise;
}[SystemTablesOf<Types>];

/** Whether a service is with or without system tables. */
export type SystemTablesOf<Types extends ServiceTypes> = Types extends { readonly systemTables: true }
  ? "with"
  : "without";

/** When a timer repeats. Times that were missed, as during a stop, count as one. */
export type Repetition =
  /** `firstAtUnixMs`: by default `everyMs` from now. Later times keep their distance to it, however late a timer fires. */
  | { readonly everyMs: number; readonly firstAtUnixMs?: number | undefined }
  /** `cron`: five fields, six with seconds, or seven with seconds and years. `zone`: such as `Europe/Berlin`; by default UTC. */
  | { readonly cron: string; readonly zone?: string | undefined };

export interface RepeatingTimer<Key> {
  /** Lets the timer of a key repeat, until `set` or `cancel`. If it repeats so already, nothing changes. */
  repeat(key: Key, repetition: Repetition): void;
  /** Returns `undefined` if the key has no timer. */
  get(key: Key): TimerState | undefined;
}

export interface TimerState {
  /** In the past if the handler has thrown. `undefined` for a moment after the service's first use of a time zone. */
  readonly dueAtUnixMs: number | undefined;
  readonly repeats: Repetition | undefined;
  /** How often the handler has thrown since then. */
  readonly throws: number;
}

export interface WithDueTime {
  /** When the timer was due. `atUnixMs` is later after a stop, and when the handler is tried again. */
  readonly dueAtUnixMs: number;
}

export interface JobKeyOption {
  /**
   * What workers get as `workKey`: up to 255 printable characters of ASCII. Make it from your own data, and it is the same when a
   * restore lets a timer add the job again. It needs format 3 of the log.
   */
  readonly key?: string | undefined;
}

export interface OrderedWork<Job> {
  /** Like `add`, for a job that begins when all earlier ones of this line have ended. A failed one holds up only its line. */
  inOrder(line: string, job: Job, options?: JobKeyOption): WorkId;
  /** Gives a failed job one more attempt, or ends the pause before the next one. Returns false for any other job. */
  retry(workId: WorkId, options?: { readonly delayMs?: number | undefined }): boolean;
}
