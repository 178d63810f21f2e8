/**
 * The program of a thread that kills a process whose `hawser dev` was killed, in case a handler is in an endless loop and
 * the process cannot stop by itself.
 */
import { workerData } from "node:worker_threads";

const { parent, graceMs }: { readonly parent: number; readonly graceMs: number } = workerData;
const watch = setInterval(() => {
  if (process.ppid === parent) return;
  clearInterval(watch);
  setTimeout(() => process.kill(process.pid, "SIGKILL"), graceMs);
}, 1_000);
