import { lmdbLimits } from "./limits.ts";

/**
 * Decides whether a record is flushed on the event loop or by a thread. It has no clock: times are monotonic milliseconds.
 *
 * A thread makes a quick flush half as dear again. But a flush on the event loop holds up queries, keep-alives and probes
 * for as long as the disk takes. So the event loop flushes only where that pays and is unlikely to hurt: in a long run
 * of short records that follow each other at once, on a disk that is quick and has not stalled, while nobody queries.
 */
export class FlushPolicy {
  /** About half of the recent flushes took longer. */
  #medianMs = 0.1;
  /** Number of flushes since the last pause, and when the last one ended. */
  #runLength = 0;
  #endedAt = Number.NEGATIVE_INFINITY;
  /** Only threads flush before this instant. */
  #threadsUntil = Number.NEGATIVE_INFINITY;

  isOnLoop(byteLength: number, now: number): boolean {
    if (now - this.#endedAt > pauseMs || this.#runLength < runLengthMin || now < this.#threadsUntil) return false;
    return byteLength <= lmdbLimits.flushOnLoopBytesMax && this.#medianMs <= lmdbLimits.flushOnLoopMaxMs;
  }

  /**
   * `busyMs`: how long the event loop did other work meanwhile. The end of a thread's flush shows only when the loop comes to it,
   * so the disk may have been quicker by that much. A flush that may have been quick or slow lowers the median a little, so that a
   * loop which is always busy tries the disk now and then.
   */
  flushed(began: number, ended: number, busyMs: number): void {
    const ms = ended - began;
    if (ms <= this.#medianMs) this.#medianMs *= 0.8;
    else this.#medianMs *= ms - busyMs > this.#medianMs ? 1.25 : 0.99;
    this.#runLength = began - this.#endedAt > pauseMs ? 1 : this.#runLength + 1;
    this.#endedAt = ended;
    if (ms > stallMs) this.#keepToThreads(ended + restPerStall * ms);
  }

  queried(now: number): void {
    this.#keepToThreads(now + restAfterQueryMs);
  }

  #keepToThreads(until: number): void {
    this.#threadsUntil = Math.max(this.#threadsUntil, until);
  }
}

/** A client that sends its next command as soon as it has an answer needs less time than this. */
const pauseMs = 5;
const runLengthMin = 64;
/** A longer flush is a stall. Threads then flush for `restPerStall` times as long, so stalls hold the loop 1 % of the time at most. */
const stallMs = 10;
const restPerStall = 100;
const restAfterQueryMs = 2_000;
