/**
 * Measures one call of `run` in nanoseconds, after calling it for `warmUpMs`.
 *
 * The measurement has many slices of a few milliseconds. The lower quartile counts, because other programs can only
 * make slices longer. A slice has enough calls to include garbage collection.
 */
export function nanosecondsPerCall(run: () => unknown, warmUpMs: number, durationMs: number): number {
  let calls = 1;
  for (let spentMs = 0; spentMs < warmUpMs;) {
    const elapsedMs = timed(run, calls);
    spentMs += elapsedMs;
    if (elapsedMs < SLICE_MS / 2) calls *= 2;
    else if (elapsedMs > SLICE_MS * 2) calls = Math.max(1, calls >> 1);
  }
  const slices = Math.ceil(durationMs / SLICE_MS);
  const times = Array.from({ length: slices }, () => (timed(run, calls) * 1e6) / calls);
  return percentile(times, 0.25);
}

/** The mean processor time of one call of `run`, in nanoseconds. It includes the threads of the garbage collector. */
export function processorNanosecondsPerCall(run: () => unknown, durationMs: number): number {
  const before = process.cpuUsage();
  let calls = 0;
  for (let spentMs = 0; spentMs < durationMs; calls += 1_000) spentMs += timed(run, 1_000);
  const { user, system } = process.cpuUsage(before);
  return ((user + system) * 1_000) / calls;
}

/** The middle value, or the mean of the two middle ones. */
export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  return (Number(sorted[Math.floor(middle)]) + Number(sorted[Math.ceil(middle)])) / 2;
}

/** The value below which the given share of all values lies. */
export function percentile(values: ArrayLike<number>, share: number): number {
  const sorted = Float64Array.from(values).sort();
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? Number.NaN;
}

/** The result of the last call. Exporting it keeps the compiler from removing the work. */
export let sink: unknown;

function timed(run: () => unknown, calls: number): number {
  const startedAt = performance.now();
  for (let call = 0; call < calls; call++) sink = run();
  return performance.now() - startedAt;
}

const SLICE_MS = 4;
