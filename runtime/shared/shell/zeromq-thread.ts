import { InvalidArgumentError } from "../../protocol/shared/errors.ts";

/**
 * The package `zeromq` aborts the whole process if a worker thread ends while it has an open socket:
 * https://github.com/zeromq/zeromq.js/issues/411. A thread that is terminated runs no more code, so it cannot close them.
 */
export function refuseWorkerThread(): void {
  if (globalThis.process?.getBuiltinModule?.("node:worker_threads").isMainThread !== false) return;
  throw new InvalidArgumentError(
    'the package zeromq can abort the process in a worker thread: use the transport "zmtp", which speaks the same protocol',
  );
}
