import { InvalidArgumentError } from "../protocol/shared/errors.ts";

/**
 * The waiting functions of each signal. All share one listener, because adding and removing a listener takes time in
 * proportion to the others, and thousands of calls may have one signal.
 */
const waiting = new WeakMap<AbortSignal, Waiting>();

interface Waiting {
  readonly calls: Set<() => void>;
  readonly listener: () => void;
}

/**
 * Calls `aborted` when the signal fires, until the returned function is called. Never calls it for a signal that has
 * already fired.
 */
export function onAbort(signal: AbortSignal, aborted: () => void): () => void {
  const { calls, listener } = waiting.get(signal) ?? begin(signal);
  calls.add(aborted);
  return () => {
    if (!calls.delete(aborted) || calls.size > 0) return;
    signal.removeEventListener("abort", listener);
    waiting.delete(signal);
  };
}

function begin(signal: AbortSignal): Waiting {
  if (typeof signal.addEventListener !== "function")
    throw new InvalidArgumentError("signal must be an AbortSignal, such as controller.signal");
  const calls = new Set<() => void>();
  const listener = (): void => {
    for (const aborted of [...calls]) aborted();
  };
  const all = { calls, listener };
  waiting.set(signal, all);
  signal.addEventListener("abort", listener);
  return all;
}
