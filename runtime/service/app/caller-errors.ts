/**
 * A call as the caller fails with an error of hawser's client, so that a route handles both clients alike. If the route does not
 * catch the error, its caller gets what the HTTP API would have answered.
 */

import { RequestError, type RequestErrorCode, SessionError } from "../../protocol/shared/errors.ts";
import type { Problem, ProblemCode } from "../http/problem.ts";

/** The error with which a client's call would have failed in place of this answer of the API. */
export function errorOfProblem(problem: Problem): Error {
  const { code, outcome, message, limit, retryAfterMs } = problem;
  if (code === "ERR_UNAUTHORIZED") return withProblem(new SessionError(code, outcome, message), problem);
  const [clientCode, cause] = clientCodeOf(code);
  const error = new RequestError(clientCode, outcome, message, cause === undefined ? undefined : { cause });
  return withProblem(Object.assign(error, limit && { limit }, retryAfterMs && { retryAfterMs }), problem);
}

/** Records what the API answers in place of this error. */
export function withProblem(error: Error, problem: Problem): Error {
  problems.set(error, problem);
  return error;
}

/** The API's answer, if the error is that of a call as the caller. The route may have done more before, so the outcome is unknown. */
export function problemOfCallerError(error: unknown): Problem | undefined {
  return error instanceof Error ? problems.get(error)?.with({ outcome: "unknown" }) : undefined;
}

function clientCodeOf(code: Exclude<ProblemCode, "ERR_UNAUTHORIZED">): readonly [RequestErrorCode, cause?: string] {
  switch (code) {
    case "ERR_MIGRATING":
      return ["ERR_INVALID_REQUEST", "Migrating"];
    case "ERR_VERSION_TOO_NEW":
      return ["ERR_INVALID_REQUEST", "Ahead"];
    case "ERR_VERSION_TOO_OLD":
      return ["ERR_INVALID_REQUEST", "Outdated"];
    case "ERR_NO_LEADER":
    case "ERR_OTHER_MEMBER":
      return ["ERR_DISCONNECTED"];
    case "ERR_BAD_REQUEST":
    case "ERR_INTERNAL":
    case "ERR_MEDIA_TYPE":
    case "ERR_NO_ROUTE":
    case "ERR_REFUSED":
      return ["ERR_INVALID_REQUEST"];
    default:
      return [code];
  }
}

const problems = new WeakMap<Error, Problem>();
