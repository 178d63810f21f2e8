import type { Refusal, SessionId } from "../../../generated/protocol/messages.ts";
import { isLockedTable } from "../shared/locked-tables.ts";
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
   * The state machine has a bug. It threw an error such as a `TypeError`, returned a result that cannot be sent, or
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
      /** Index of the log entry that was being applied; `undefined` for a query. */
      readonly index?: number | undefined;
      readonly sessionId: SessionId | undefined;
      readonly error: unknown;
    };

/** The error for a call that the state machine never received, because the option `refuseEntries` names its entry. */
export function entryRefusedError(index: number): Error {
  return new Error(`the operator has refused entry ${index} of the log`);
}

/** Records which command or query threw an error, for the report, and returns the error. */
export function thrownIn(request: string, error: unknown): unknown {
  if (error instanceof Error) requests.set(error, request);
  return error;
}

/** Creates the report for an error that `apply` or `query` threw. */
export function reportOfThrown(
  call: "apply" | "query",
  sessionId: SessionId,
  index: number | undefined,
  error: unknown,
): StateMachineReport {
  const limit = limitReachedBy(error);
  const request = error instanceof Error ? requests.get(error) : undefined;
  const named = request === undefined ? {} : { request };
  if (limit !== undefined) return { type: "requestRefused", call, sessionId, limit, ...named, error };
  if (isProgrammingError(error)) return { type: "stateMachineError", call, index, sessionId, ...named, error };
  // A row or a job that does not fit the schema may be caused by a caller's value or by a bug in the handler.
  const isUnfit = error instanceof Error && error.name === "WireError";
  return { type: "requestRefused", call, sessionId, ...(isUnfit && named), error };
}

/**
 * What a client learns of an error that `apply` or `query` threw. The message of a bug could reveal the program and its
 * data, so a service with access rules hides it. Other programs pass the message on to their clients, because such a program
 * may throw a `RangeError` on purpose to refuse a request.
 */
export function refusalOfThrown(error: unknown, hasRules: boolean): Refusal {
  const detail = refusalOf(error);
  if (error instanceof HandlerFault) return { kind: "HandlerFault", detail };
  if (isBug(error)) return { kind: "Bug", detail: hasRules ? "" : detail };
  const limit = limitReachedBy(error);
  if (limit !== undefined) return { kind: "Full", detail, limit };
  return attachedRefusal(error) ?? { kind: isLockedTable(error) ? "Migrating" : "Declined", detail };
}

/**
 * Like `isProgrammingError`, but returns false when a limit was reached, although that error has one of the same classes.
 */
export function isBug(error: unknown): boolean {
  return isProgrammingError(error) && limitReachedBy(error) === undefined;
}

/**
 * Whether an error shows a bug in the program and not a wrong request. The JavaScript engine itself throws errors of
 * these classes. An application's own subclass has another name and counts as a refusal. Names are compared instead of
 * classes, because each realm has its own classes.
 */
export function isProgrammingError(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  if (error instanceof HandlerFault) return true;
  const thrown: unknown = Reflect.get(error, "constructor");
  return typeof thrown === "function" && PROGRAMMING_ERRORS.has(thrown.name);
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
