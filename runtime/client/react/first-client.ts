import { RequestError } from "../../protocol/shared/errors.ts";
import { duration } from "../../shared/shell/check-options.ts";
import type { Client } from "../client.ts";
import type { SubmitOptions } from "../options.ts";
import { onAbort } from "../signals.ts";
import type { Connection } from "./connection.ts";

/**
 * Makes a call as soon as the provider has a client. `call` gets what is left of the time limit, and runs before any
 * component can use the client, so that calls keep their order.
 */
export function withFirstClient<Result>(
  connection: Connection,
  options: SubmitOptions,
  call: (client: Client, timeoutMs: number) => Promise<Result>,
): Promise<Result> {
  return new Promise((resolve, reject) => {
    const timeoutMs = duration("timeoutMs", options.timeoutMs, connection.requestTimeoutMs);
    const deadline = performance.now() + timeoutMs;
    const { signal } = options;
    const release = signal && onAbort(signal, check);
    const unsubscribe = connection.subscribe(check);
    const timer = setTimeout(() => {
      fail(new RequestError("ERR_TIMEOUT", "not-applied", `the provider had no connection within ${timeoutMs} ms`));
    }, timeoutMs);
    check();

    function check(): void {
      const { client, status, error } = connection.state;
      if (signal?.aborted) {
        fail(new RequestError("ERR_ABORTED", "not-applied", "the command was aborted", { cause: signal.reason }));
      } else if (client !== undefined) {
        stopWaiting();
        resolve(call(client, Math.max(1, Math.floor(deadline - performance.now()))));
      } else if (status !== "connecting" || error !== undefined || connection.isUnmounted) {
        fail(error ?? new RequestError("ERR_CLOSED", "not-applied", "the provider has no client"));
      }
    }

    function fail(error: Error): void {
      stopWaiting();
      reject(error);
    }

    function stopWaiting(): void {
      release?.();
      unsubscribe();
      clearTimeout(timer);
    }
  });
}
