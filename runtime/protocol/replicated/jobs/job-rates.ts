import type { SnapshotRecord } from "../../../../generated/log/messages.ts";

type RateRecord = SnapshotRecord & { readonly type: "JobRate" };

/**
 * How much of its rate each job type has used, as a leaky bucket. It is replicated, so a new leader continues where the
 * last one stopped. The rate itself is not stored: it comes with each decision, so a release can change it at once.
 */
export class JobRates {
  readonly #levels = new Map<string, RateRecord>();

  /** How many attempts may begin now. */
  room(capability: string, perSecond: number, unixMs: number): number {
    return Math.floor(burstOf(perSecond) - this.#level(capability, perSecond, unixMs) + ROUNDING);
  }

  /** How long until half of a burst may begin, so that a high rate does not need an entry for each job. */
  waitMs(capability: string, perSecond: number, unixMs: number): number {
    const burst = burstOf(perSecond);
    const excess = this.#level(capability, perSecond, unixMs) - burst + Math.max(1, burst / 2);
    return Math.max(1, Math.ceil((excess * 1_000) / perSecond - ROUNDING));
  }

  take(capability: string, perSecond: number, unixMs: number): void {
    const level = this.#level(capability, perSecond, unixMs) + 1;
    this.#levels.set(capability, { type: "JobRate", capability, level, at: unixMs });
  }

  /** The records for a snapshot, in the order in which the types began their first attempts. */
  snapshot(): Iterable<RateRecord> {
    return this.#levels.values();
  }

  restore(record: RateRecord): void {
    this.#levels.set(record.capability, record);
  }

  clear(): void {
    this.#levels.clear();
  }

  #level(capability: string, perSecond: number, unixMs: number): number {
    const last = this.#levels.get(capability);
    // Jobs must not wait because an operator has set the time back, or because an earlier release with a higher rate
    // has filled the bucket.
    if (last === undefined || unixMs < last.at) return 0;
    return Math.max(0, Math.min(last.level, burstOf(perSecond)) - ((unixMs - last.at) * perSecond) / 1_000);
  }
}

/** The burst size. Attempts are evenly spaced, but 50 ms' worth of them may start together. */
function burstOf(perSecond: number): number {
  return Math.max(1, perSecond / 20);
}

const ROUNDING = 1e-9;
