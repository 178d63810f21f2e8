import { lmdbLimits } from "./limits.ts";

/**
 * Decides whether the event loop or a thread flushes a record. It has no clock: times are monotonic milliseconds.
 *
 * A thread makes each flush longer, because two threads must wake up. But a flush on the event loop blocks queries,
 * heartbeats and probes for as long as the disk takes. So the policy measures the disk, and keeps a balance of the
 * recent past: each flush adds what the event loop would save, and each query subtracts the flush that it might wait
 * for. The event loop flushes while the balance is positive and the disk is quick.
 *
 * So a service with mostly commands flushes on the event loop, whether or not it gets some queries. A service with many queries
 * uses threads, and answers queries while the disk works, which is the faster way for it.
 */
export class FlushPolicy {
  /** About half of the recent flushes took longer. */
  #medianMs = 0.1;
  #balanceMs = -balanceMaxMs;
  #endedAt = Number.NEGATIVE_INFINITY;
  /** Only threads flush before this instant. */
  #threadsUntil = Number.NEGATIVE_INFINITY;

  isOnLoop(byteLength: number, now: number): boolean {
    if (this.#balanceAt(now) <= 0 || now < this.#threadsUntil) return false;
    return byteLength <= lmdbLimits.flushOnLoopBytesMax && this.#medianMs <= lmdbLimits.flushOnLoopMaxMs;
  }

  /**
   * `busyMs`: how long the event loop did other work meanwhile. The end of a thread's flush is noticed only when the
   * loop gets to it, so the disk may have been quicker by that much. A flush that may have been quick or slow lowers
   * the median a little, so that a loop which is always busy tries the disk now and then.
   */
  flushed(began: number, ended: number, busyMs: number): void {
    const ms = ended - began;
    if (ms <= this.#medianMs) this.#medianMs *= 0.8;
    else this.#medianMs *= ms - busyMs > this.#medianMs ? 1.25 : 0.99;
    this.#balanceMs = Math.min(balanceMaxMs, this.#balanceAt(began) + threadCostMs);
    this.#endedAt = ended;
    // A busy event loop must not be mistaken for a slow disk.
    if (ms - busyMs > stallMs) this.#threadsUntil = Math.max(this.#threadsUntil, ended + restPerStall * ms);
  }

  /** Notes a query, or several that share a read barrier. */
  queried(): void {
    this.#balanceMs = Math.max(-balanceMaxMs, this.#balanceMs - Math.max(this.#medianMs, threadCostMs));
  }

  #balanceAt(now: number): number {
    return Math.max(-balanceMaxMs, this.#balanceMs - worthwhileShare * (now - this.#endedAt));
  }
}

/** What a thread adds to a flush, as measured on a virtual machine with two cores. */
const threadCostMs = 0.1;
/** The balance forgets anything older than about twenty flushes or queries. */
const balanceMaxMs = 2;
/**
 * Saving less than this fraction of the time is not worth the risk that a sudden stall of the disk blocks the event
 * loop.
 */
const worthwhileShare = 0.01;
/**
 * A longer flush is a stall. Threads then flush for `restPerStall` times as long, so stalls block the loop 1 % of the
 * time at most.
 */
const stallMs = 10;
const restPerStall = 100;
