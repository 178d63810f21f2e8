/**
 * Kills a server whose `hawser dev` was killed, in case a handler is in an endless loop and the server cannot stop by
 * itself. This module is registered with Node's loader only so that it runs in the loader's thread.
 */
import type { InitializeHook } from "node:module";

export const initialize: InitializeHook<{ readonly parent: number; readonly graceMs: number }> = ({
  parent,
  graceMs,
}) => {
  const watch = setInterval(() => {
    if (process.ppid === parent) return;
    clearInterval(watch);
    setTimeout(() => process.kill(process.pid, "SIGKILL"), graceMs);
  }, 1_000);
};
