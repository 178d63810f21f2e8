import { inNextTurn } from "./next-turn.ts";

/**
 * Keeps Node from ending the process if this error rejects a promise that nothing awaits. Call this just before the error is
 * thrown into the application's code. It covers the promises that depend on that one, which a `catch` would not.
 */
export function tolerateUnawaited(error: unknown, report: () => void = () => {}): void {
  // A loop may catch the same error again and again.
  if (tolerated.has(error)) return;
  if (tolerated.size === 0) process.on("unhandledRejection", onUnhandled);
  tolerated.set(error, report);
  inNextTurn(() => {
    tolerated.delete(error);
    if (tolerated.size === 0) process.off("unhandledRejection", onUnhandled);
  });
}

function onUnhandled(reason: unknown): void {
  const report = tolerated.get(reason);
  if (report !== undefined) report();
  // Any other rejection gets what it would get without this listener.
  else if (process.listenerCount("unhandledRejection") === 1) throw reason;
}

const tolerated = new Map<unknown, () => void>();
