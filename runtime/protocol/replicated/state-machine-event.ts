import type { Refusal, SessionId } from "../../../generated/protocol/messages.ts";
import { isLockedTable, lockedTableEnding } from "../shared/locked-tables.ts";
import { attachedRefusal, refusalOf } from "../shared/refusal.ts";
import { HandlerFault } from "./handler-fault.ts";
import { limitReachedBy } from "./limits.ts";

/** Reports an error that a state machine has thrown. */
export type StateMachineReport =
  /** The state machine refused a client's request. This is not a bug: the client receives the error's message. */
  | {
      readonly type: "requestRefused";
      readonly call: "apply" | "query";
      readonly sessionId: SessionId;
      /** In a service: the name of the command or query, if it has reached a limit or has written a value that does not fit the schema. */
      readonly request?: string;
      /** The name of the limit of the tables, timers or jobs, if the command has reached one. */
      readonly limit?: string;
      readonly error: unknown;
    }
  /**
   * The state machine has a bug. It threw something other than a plain `Error`, returned a result that cannot be sent, or
   * threw any error from an event, where there is nothing to refuse.
   */
  | {
      readonly type: "stateMachineError";
      /** Reports of a server always contain `index`, and `call` or `event`. */
      readonly call?: "apply" | "query" | "sessionCreated" | "sessionEnded";
      /** Set instead of `call` for these events. */
      readonly event?: "versionChanged" | "timerFired" | "workDone" | "workFailed";
      /** In a service: the name of the command or query. */
      readonly request?: string;
      /**
       * The name of the timer that has fired. In a service it is the timer's type and the parts of the key, as an array
       * in JSON.
       */
      readonly timer?: string;
      /** The job that has ended. */
      readonly workId?: number;
      readonly capability?: string;
      /** Set if the service stores the event and retries its handler. */
      readonly isKept?: true;
      /** Set if `combine` has failed, which is not retried. */
      readonly runsAlone?: true;
      /** Index of the log entry that was being applied; `undefined` for a query. */
      readonly index?: number | undefined;
      readonly sessionId: SessionId | undefined;
      readonly error: unknown;
    };

/** The error for a call that the state machine never received, because the option `refuseEntries` names its entry. */
export function entryRefusedError(index: number): Error {
  return new Error(`the operator has refused entry ${index} of the log`);
}

/** Records which command or query threw an error, for the event, and returns the error. */
export function thrownIn(request: string, error: unknown): unknown {
  if (error instanceof Error) requests.set(error, request);
  return error;
}

/** Creates the event for an error that `apply` or `query` threw. */
export function eventOfThrown(
  call: "apply" | "query",
  sessionId: SessionId,
  index: number | undefined,
  error: unknown,
): StateMachineReport {
  const limit = limitReachedBy(error);
  const request = error instanceof Error ? requests.get(error) : undefined;
  const named = request === undefined ? {} : { request };
  if (limit !== undefined) return { type: "requestRefused", call, sessionId, limit, ...named, error };
  if (isBug(error)) return { type: "stateMachineError", call, index, sessionId, ...named, error };
  // A row or a job that does not fit the schema may be caused by a caller's value or by a bug in the handler.
  return { type: "requestRefused", call, sessionId, ...(isWireError(error) && named), error };
}

/**
 * What a client learns of an error that `apply` or `query` threw. Only messages that were written for the caller reach it. Any
 * other can hold rows that the caller may not see, as that of a failed `assert` does.
 */
export function refusalOfThrown(error: unknown): Refusal {
  if (error instanceof HandlerFault) return { kind: "HandlerFault", detail: refusalOf(error) };
  if (isBug(error)) return { kind: "Bug", detail: "" };
  const limit = limitReachedBy(error);
  if (limit !== undefined) return { kind: "Full", detail: refusalOf(error), limit };
  const attached = attachedRefusal(error);
  if (attached !== undefined) return attached;
  // A library may have wrapped the error of the locked table in one of its own.
  if (isLockedTable(error))
    return { kind: "Migrating", detail: isPlainError(error) ? refusalOf(error) : `a table${lockedTableEnding}` };
  return { kind: "Declined", detail: refusalOf(isUnfitWrite(error) ? unfitProblem(error) : error) };
}

/** Whether `apply` or `query` has failed by accident, and not by a plain `Error` or a refusal of hawser. */
export function isBug(error: unknown): boolean {
  if (limitReachedBy(error) !== undefined) return false;
  if (isProgrammingError(error)) return true;
  return !(isPlainError(error) || isWireError(error) || attachedRefusal(error) !== undefined || isLockedTable(error));
}

/** Whether an error has a class of a library or of the program. The message of such an error can hold whole rows. */
export function isForeignError(error: unknown): boolean {
  return error instanceof Error && isBug(error) && !isProgrammingError(error);
}

/**
 * Whether an error has a class that the JavaScript engine itself throws. Replays depend on this, because it decides what
 * `workFailed` learns. Names are compared instead of classes, because each realm has its own classes.
 */
export function isProgrammingError(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  if (error instanceof HandlerFault) return true;
  const thrown: unknown = Reflect.get(error, "constructor");
  return typeof thrown === "function" && PROGRAMMING_ERRORS.has(thrown.name);
}

function isPlainError(error: unknown): boolean {
  return error instanceof Error && Object.getPrototypeOf(error) === Error.prototype;
}

/** The name is compared, because generated code can have its own copy of the class. */
function isWireError(error: unknown): error is Error {
  return error instanceof Error && error.name === "WireError";
}

/** Whether a handler has written a row or a job that does not fit the schema. A call that cannot be decoded has no handler. */
function isUnfitWrite(error: unknown): error is Error {
  return isWireError(error) && requests.has(error);
}

/** Leaves out the value and the keys of maps, because they can come from a row of another user. */
function unfitProblem(error: Error): string {
  const [field] = String(Reflect.get(error, "path")).split("[");
  return `${field} does not fit the schema`;
}

const requests = new WeakMap<Error, string>();

const PROGRAMMING_ERRORS: ReadonlySet<string> = new Set([
  "EvalError",
  "RangeError",
  "ReferenceError",
  "SyntaxError",
  "TypeError",
  "URIError",
]);
