/** The two ways to compute an exponential backoff: from a count of failures, or from the previous pause. */

/** `firstMs`, doubled `doublings` times, but at most `maxMs`. Replicated retries use this, so its results never change. */
export function backoffMs(doublings: number, firstMs: number, maxMs: number): number {
  return Math.min(firstMs * 2 ** Math.min(doublings, 32), maxMs);
}

/** The pause after one of `lastMs`, which is 0 before the first pause. */
export function nextBackoffMs(lastMs: number, firstMs: number, maxMs: number): number {
  return Math.min(2 * lastMs || firstMs, maxMs);
}
