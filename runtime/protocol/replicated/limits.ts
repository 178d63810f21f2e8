/** Limits of the replicated state. All members of a cluster must have the same, except for those in `LoggedLimits`. */
export class ReplicatedLimits {
  /**
   * Bytes of the results stored for one session. Beyond this limit the oldest results are dropped, but their commands
   * are still applied only once.
   */
  readonly cachedResponseBytesMax: number = 16 * MiB;
  /**
   * Number of a session's server requests without an acknowledgement. A further `send` ends the session.
   */
  readonly serverRequestsPendingMax: number = 10_000;
  /**
   * Number of unfinished jobs of all sessions. Beyond this limit `add` returns undefined to the state
   * machine, except for a job type that has less than a tenth of it.
   */
  readonly workPendingMax: number = 100_000;
  /** Bytes of the payloads of unfinished jobs, which every member holds in memory. */
  readonly workPendingBytesMax: number = 256 * MiB;
  /**
   * Number of jobs of one type that a session holds at a time. This is enough to keep a client busy over a slow
   * network. It is also low enough that a slow client delays little, and that new clients get jobs.
   */
  readonly workHeldMax: number = 16;
  /**
   * Length of a timer's name, in bytes of UTF-8. This is enough for a key of several fields; data belongs in the state.
   */
  readonly timerNameBytesMax: number = 1 * KiB;
  /**
   * Memory of all timers, each of which counts as its name and 128 bytes: about three million timers with short names.
   * Beyond this limit `timers.set` throws.
   */
  readonly timersBytesMax: number = 512 * MiB;
  /**
   * Number of timers that fire in one log entry, and likewise of job delays and job timeouts that expire. The rest
   * follow in the next entries, so that commands are served in between.
   */
  readonly deadlinesPerEntryMax: number = 1_000;
  /**
   * Memory of the stored idempotency keys, each of which counts as its owner, name and result and 192 bytes: about two
   * million keys with short results. Beyond its quota an owner's commands with new keys are refused until old keys
   * expire: a user gets half of what the others leave free, and any other owner 15/16.
   */
  readonly idempotencyKeysBytesMax: number = 512 * MiB;
  /**
   * Bytes of all rows of a service's tables, with 64 more for each row. A command that would exceed them is refused.
   * The leader lowers this limit, and those of timers and jobs, to what its heap can hold. With the state on disk, this
   * limit and that of idempotency keys follow the disk unless you set them.
   */
  readonly tablesBytesMax: number = 1 * GiB;
  /**
   * Rows that one entry rewrites after a change of the schema's version. They delay commands by some milliseconds. A
   * service with system tables takes a quarter of this, or up to 500.
   */
  readonly rowsRewrittenPerEntryMax: number = 2000;
}

const KiB = 1024;
const MiB = 1024 * KiB;
const GiB = 1024 * MiB;

export const limits: ReplicatedLimits = new ReplicatedLimits();

/** The advice to an operator when the heap is full. */
export const RAISE_HEAP = "give the server a larger heap with node --max-old-space-size=MIB";

export const RAISE_DISK = "give the server more disk space";

/** An addition to the advice for full tables, because an operator does not find these rows in any table. */
export function queuedJobsAdvice(count = 0): string {
  return count === 0
    ? ""
    : `. ${count} jobs in ordered queues count as rows: let them run, or cancel them with hawser jobs`;
}

/** Says why a snapshot is refused. */
export function tooLargeFor(heapBytes: number): string {
  return `the stored state does not fit into Node's heap of ${Math.round(heapBytes / MiB)} MiB: ${RAISE_HEAP}`;
}

/** Whether the leader has lowered a limit below this member's configured value, as it does when its heap is too small. */
export function isLowered(
  active: ReplicatedLimits & { readonly configured?: ReplicatedLimits },
  name: keyof ReplicatedLimits,
): boolean {
  return active[name] < (active.configured ?? active)[name];
}

/**
 * Says how to raise a limit that was reached. Members may word this differently, because the reason for a refusal is
 * not part of any digest.
 */
export function howToRaise(
  active: ReplicatedLimits & { readonly tablesFollowDisk?: number },
  name: keyof ReplicatedLimits,
): string {
  if (name === "tablesBytesMax" && active.tablesFollowDisk !== undefined) return RAISE_DISK;
  if (!isLowered(active, name)) return `raise limits.${name} (${active[name]})`;
  const cause = `the heap has lowered limits.${name} to ${active[name]}, and one log entry gets only a part of its free room`;
  return `add less in one command, or ${RAISE_HEAP}, because ${cause}`;
}

/** The error of a call that has reached a limit. It has no class of its own, because replicated outcomes depend on the class. */
export function limitError(name: keyof ReplicatedLimits, message: string): RangeError {
  const error = new RangeError(message);
  reached.set(error, name);
  return error;
}

/** The name of the limit, if the error comes from `limitError`. */
export function limitReachedBy(error: unknown): string | undefined {
  return error instanceof Error ? reached.get(error) : undefined;
}

const reached = new WeakMap<Error, string>();

/** Fills in the missing limits. A complete object is kept, so that later changes to it take effect. */
export function withDefaults(given: Partial<ReplicatedLimits>): ReplicatedLimits {
  return Object.keys(limits).every((name) => name in given) ? (given as ReplicatedLimits) : { ...limits, ...given };
}
