import type { SnapshotRecord } from "../../../generated/log/messages.ts";
import { ownError } from "../shared/own-errors.ts";
import { textHeapBytes } from "../shared/text-bytes.ts";
import { Schedule, type Scheduled } from "./schedule.ts";

/** The timers of the state machine that have not fired. */
export class TimerTable {
  readonly #timers = new Schedule<string>();
  #bytes = 0;
  #heapBytes = 0;
  #keyedCount = 0;

  get size(): number {
    return this.#timers.size;
  }

  /** Number of timers that `isKeyedTimer` accepts. */
  get keyedCount(): number {
    return this.#keyedCount;
  }

  /** The memory of the timers, as `limits.timersBytesMax` counts it. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The heap that the timers really take. No outcome depends on it. */
  get heapBytes(): number {
    return this.#heapBytes;
  }

  get nextUnixMs(): number | undefined {
    return this.#timers.first?.atUnixMs;
  }

  has(name: string): boolean {
    return this.#timers.get(name) !== undefined;
  }

  timeOf(name: string): number | undefined {
    return this.#timers.get(name)?.atUnixMs;
  }

  set(name: string, atUnixMs: number): void {
    if (this.#timers.set({ name, atUnixMs, position: 0 }) === undefined) this.#count(name, 1);
  }

  cancel(name: string): void {
    if (this.#timers.delete(name) !== undefined) this.#count(name, -1);
  }

  /** Removes the first timer if it is due. */
  takeDue(nowUnixMs: number): Scheduled<string> | undefined {
    const timer = this.#timers.takeDue(nowUnixMs);
    if (timer !== undefined) this.#count(timer.name, -1);
    return timer;
  }

  /** The snapshot records of the current timers. Later changes do not affect them. */
  view(): Iterable<SnapshotRecord> {
    return recordsOf(this.#timers.items());
  }

  /** The records of the timers that fire next, in that order. */
  next(countMax: number): Iterable<SnapshotRecord> {
    return recordsOf(this.#timers.firstItems(countMax));
  }

  clear(): void {
    this.#timers.clear();
    this.#bytes = 0;
    this.#heapBytes = 0;
    this.#keyedCount = 0;
  }

  #count(name: string, sign: 1 | -1): void {
    this.#bytes += sign * timerBytes(name);
    this.#heapBytes += sign * (TIMER_HEAP_BYTES + textHeapBytes(name));
    if (isKeyedTimer(name)) this.#keyedCount += sign;
  }
}

/**
 * Whether a timer of `service()` is one of its schema. The stored names of those are JSON arrays with the key. hawser
 * gives other names to the timers that it sets itself, for retries, migrations and the expiry of handled jobs.
 */
export function isKeyedTimer(name: string): boolean {
  return name.startsWith(KEYED_TIMER);
}

export const KEYED_TIMER = "[";

/** The size that a timer counts for against `limits.timersBytesMax`. */
export function timerBytes(name: string): number {
  return TIMER_BYTES + name.length;
}

/** Throws unless a snapshot would restore the name unchanged. */
export function checkTimerName(name: unknown, bytesMax: number): void {
  if (typeof name !== "string")
    throw ownError(new TypeError(`the name of a timer must be a string, not ${typeof name}`));
  if (!name.isWellFormed())
    throw ownError(new TypeError("the name of a timer must not contain half of a surrogate pair"));
  if (name.length * 3 <= bytesMax) return;
  const byteLength = Buffer.byteLength(name);
  if (byteLength > bytesMax)
    throw ownError(new RangeError(`the name of the timer is ${byteLength} bytes, the limit is ${bytesMax}`));
}

/**
 * The time at which a timer fires. It is after the entry that sets the timer, so a timer that sets itself again cannot
 * keep an entry from ending.
 */
export function firingTime(atUnixMs: unknown, nowUnixMs: number): number {
  if (typeof atUnixMs === "number" && Number.isFinite(atUnixMs) && atUnixMs <= Number.MAX_SAFE_INTEGER) {
    return Math.max(Math.ceil(atUnixMs), nowUnixMs + 1);
  }
  const given = typeof atUnixMs === "number" ? atUnixMs : typeof atUnixMs;
  throw ownError(
    new TypeError(`the time of a timer must be milliseconds since the Unix epoch, not ${given}`),
    "the time of a timer must be milliseconds since the Unix epoch",
  );
}

function* recordsOf(timers: readonly Scheduled<string>[]): Generator<SnapshotRecord> {
  for (const { name, atUnixMs } of timers) yield { type: "Timer", name, at: atUnixMs };
}

/**
 * The fixed size that each timer counts for, besides its name. Members must agree on when the limit is reached, so this
 * value must never change.
 */
const TIMER_BYTES = 128;
/** The heap for a timer's object, its slots in the schedule just after the map has doubled, and its slot in a view. */
const TIMER_HEAP_BYTES = 160;
