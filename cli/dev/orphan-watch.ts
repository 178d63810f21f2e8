/**
 * Kills a server whose `hawser dev` was killed, and which cannot stop by itself because a handler is in an endless
 * loop. It is registered with Node's loader only to run in the loader's thread.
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
