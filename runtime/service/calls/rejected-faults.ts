import type { HandlerFault } from "../../protocol/replicated/handler-fault.ts";
import { inNextTurn } from "../../shell/next-turn.ts";

/**
 * Call this before a fault is thrown into a handler. Within an `async` callback it rejects a promise that nothing awaits, and
 * Node would end the process: on every member, and again in each replay. The call fails and is reported in any case.
 */
export function expectRejectedFault(fault: HandlerFault): void {
  // A loop may catch the same fault again and again.
  if (expected.has(fault)) return;
  if (expected.size === 0) process.on("unhandledRejection", ignoreFault);
  expected.add(fault);
  inNextTurn(() => {
    expected.delete(fault);
    if (expected.size === 0) process.off("unhandledRejection", ignoreFault);
  });
}

function ignoreFault(reason: unknown): void {
  // Any other rejection gets what it would get without this listener.
  if (!expected.has(reason) && process.listenerCount("unhandledRejection") === 1) throw reason;
}

const expected = new Set<unknown>();
