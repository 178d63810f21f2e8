/**
 * The `zeromq` package aborts the whole process if it has to settle a promise in a worker thread that can no longer run
 * JavaScript: https://github.com/zeromq/zeromq.js/issues/411. A thread that ends itself closes its sockets in time. A
 * thread that is ended from outside runs no more code, so a warning is all that hawser can do about that case.
 */
import { isMainThread } from "node:worker_threads";
import { warn } from "../../shell/call-safely.ts";

/** Call this once, when the package is loaded. */
export function guardWorkerThread(): void {
  if (isMainThread) return;
  warn(
    'the transport "zeromq" is used in a worker thread. Close its clients and stop its servers before worker.terminate() ' +
      "or the end of the main thread, or the zeromq package aborts the whole process. " +
      'The default transport "zmtp" speaks the same protocol, and is safe in worker threads',
  );
  process.once("exit", () => {
    for (const close of closers) close();
  });
}

/** Calls `close` if this is a worker thread and it ends itself. Returns a function that cancels this. */
export function closeAtThreadExit(close: () => void): () => void {
  closers.add(close);
  return () => closers.delete(close);
}

const closers = new Set<() => void>();
