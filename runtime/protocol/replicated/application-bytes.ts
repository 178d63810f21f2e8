import { isBytes } from "../../wire/index.ts";
import { limits as sharedLimits } from "../shared/limits.ts";
import { ownError } from "../shared/own-errors.ts";

/**
 * Returns a state machine's answer to a command or query if the answer can be sent. Otherwise throws an error that names the
 * problem.
 */
export function checkedResult(result: unknown): Uint8Array {
  if (!isBytes(result)) {
    refusePromise(result, "apply and query");
    throw ownError(new TypeError(`a state machine must return a Uint8Array, not ${kindOf(result)}`));
  }
  if (result.length <= sharedLimits.payloadBytesMax) return result;
  throw ownError(new RangeError(`the result is ${result.length} bytes, the limit is ${sharedLimits.payloadBytesMax}`));
}

/** Copies a payload of the state machine, which may reuse its buffer afterwards. Throws if the payload cannot be sent. */
export function copyOfPayload(payload: unknown, what: string): Uint8Array {
  if (!isBytes(payload)) {
    refusePromise(payload, "the function that creates a payload");
    throw ownError(new TypeError(`${what} must be a Uint8Array, not ${kindOf(payload)}`));
  }
  if (payload.length <= sharedLimits.payloadBytesMax) return new Uint8Array(payload);
  throw ownError(new RangeError(`${what} is ${payload.length} bytes, the limit is ${sharedLimits.payloadBytesMax}`));
}

/**
 * Throws if a function of the application returned a promise, because asynchronous results would reach the members at
 * different times.
 */
export function refusePromise(given: unknown, what: string): void {
  if (typeof given !== "object" || given === null || !("then" in given)) return;
  // No code awaits this promise, so its rejection would crash the process.
  Promise.resolve(given).catch(() => {});
  throw ownError(new TypeError(`${what} must not be async: the state machine returned a promise`));
}

function kindOf(value: unknown): string {
  return value === null ? "null" : typeof value;
}
