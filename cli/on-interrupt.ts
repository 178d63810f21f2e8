/** Until the result is disposed of, a signal calls `cleanUp` before it ends the process. */
export function onInterrupt(cleanUp: () => void): Disposable {
  const interrupted = (signal: NodeJS.Signals) => {
    cleanUp();
    process.kill(process.pid, signal);
  };
  for (const signal of SIGNALS) process.once(signal, interrupted);
  return {
    [Symbol.dispose]() {
      for (const signal of SIGNALS) process.off(signal, interrupted);
    },
  };
}

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
