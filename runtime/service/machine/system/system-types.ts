import type { WorkId } from "../../../protocol/replicated/state-machine.ts";

/** The schedule of a repeating timer. If several times were missed, as during downtime, the timer fires only once. */
export type Repetition =
  /**
   * `firstAtUnixMs`: by default `everyMs` from now. Later times are counted from the first one, so a late firing causes no
   * drift.
   */
  | { readonly everyMs: number; readonly firstAtUnixMs?: number | undefined }
  /** `cron`: five fields, six with seconds, or seven with seconds and years. `zone`: such as `Europe/Berlin`; by default UTC. */
  | { readonly cron: string; readonly zone?: string | undefined };

export interface RepeatingTimer<Key> {
  /** Makes the timer of a key repeat, until `set` or `cancel`. Does nothing if the timer already has this schedule. */
  repeat(key: Key, repetition: Repetition): void;
  /** Returns `undefined` if the key has no timer. */
  get(key: Key): TimerState | undefined;
}

export interface TimerState {
  /**
   * When the timer is due; in the past if its handler has thrown. Briefly `undefined` after the service first uses a
   * time zone.
   */
  readonly dueAtUnixMs: number | undefined;
  readonly repeats: Repetition | undefined;
  /** How often the handler has thrown since the timer was due. */
  readonly throws: number;
}

export interface WithDueTime {
  /** When the timer was due. `atUnixMs` is later after downtime, and when the handler is retried. */
  readonly dueAtUnixMs: number;
}

export interface JobKeyOption {
  /**
   * The job's idempotency key, which workers get as `workKey`: up to 255 printable ASCII characters. Derive it from your own
   * data, so that it stays the same if a timer adds the job again after a restore.
   */
  readonly key?: string | undefined;
}

export interface OrderedWork<Job> {
  /**
   * Like `add`, but the job starts only when all earlier jobs with the same ordering key (`line`) have ended. A failed
   * job blocks only the jobs with its key.
   */
  inOrder(line: string, job: Job, options?: JobKeyOption): WorkId;
  /** Gives a failed job one more attempt, or ends the pause before the next one. Returns false for any other job. */
  retry(workId: WorkId, options?: { readonly delayMs?: number | undefined }): boolean;
}
