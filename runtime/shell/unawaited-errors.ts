/**
 * Keeps Node from ending the process if this error rejects a promise that nothing awaits. Call this before the error is thrown
 * into the application's code. It covers the promises that depend on that one, which a `catch` would not, however late they reject.
 */
export function tolerateUnawaited(error: unknown, report: () => void = () => {}): void {
  if (!(error instanceof Object) || tolerated.has(error)) return;
  tolerated.set(error, report);
  if (process.listeners("unhandledRejection").includes(onUnhandled)) return;
  // It comes first, because a listener of `once` is removed when it is called, and could no longer be counted.
  process.prependListener("unhandledRejection", onUnhandled);
}

function onUnhandled(reason: unknown): void {
  const report = reason instanceof Object ? tolerated.get(reason) : undefined;
  if (report !== undefined) report();
  else if (process.listenerCount("unhandledRejection") === 1) {
    // Any other rejection gets what Node's flags say, as it would without this listener.
    process.off("unhandledRejection", onUnhandled);
    void Promise.reject(reason);
  }
}

const tolerated = new WeakMap<object, () => void>();
