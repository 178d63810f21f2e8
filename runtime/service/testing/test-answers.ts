import { refusedError } from "../../protocol/client/call-errors.ts";
import type { RunningAttempt, StateEffect } from "../../protocol/replicated/state-effect.ts";
import { refusalOfThrown } from "../../protocol/replicated/state-machine-event.ts";
import { invalidRequest } from "../../protocol/server/invalid-request.ts";
import { RequestError } from "../../protocol/shared/errors.ts";
import { refusalOf } from "../../protocol/shared/refusal.ts";
import { textOf } from "./test-member.ts";

/** The result of a request, or the error that a client would get. */
export interface Answer {
  readonly result?: Uint8Array | undefined;
  readonly error?: RequestError;
  /** The attempt that a request for a job has started. */
  readonly assigned?: RunningAttempt | undefined;
}

/** Finds the answer to a request among the effects of its entry. There is none if the session had ended. */
export function answerTo(effects: readonly StateEffect[], sessionId: string, requestId: number): Answer | undefined {
  const position = positionsIn(effects).get(`${sessionId} ${requestId}`) ?? -1;
  const [report, effect, next] = [effects[position - 1], effects[position], effects[position + 1]];
  if (effect?.type === "respond") {
    return { result: effect.results[0], assigned: next?.type === "assigned" ? next.attempt : undefined };
  }
  const cause = report !== undefined && "error" in report ? report.error : undefined;
  if (effect?.type === "refused")
    return { error: effect.failure ? refusedError("command", { type: effect.failure }) : refusedBy("command", cause) };
  if (effect === undefined) return undefined;
  const problem = `the command was applied, but has no result${cause === undefined ? "" : `: ${textOf(cause)}`}`;
  return { error: new RequestError("ERR_RESPONSE_EVICTED", "applied", problem, { cause }) };
}

export function refusedBy(what: "command" | "query", cause: unknown): RequestError {
  const refusal = refusalOfThrown(cause);
  // A test sees the whole message, which a server keeps from its callers.
  const isCut = refusal.kind === "Bug" || refusal.kind === "Declined";
  const reason = invalidRequest(isCut ? { ...refusal, detail: refusalOf(cause) } : refusal);
  return Object.assign(refusedError(what, reason), { cause });
}

/** The positions of the answers, by session and request. They are stored, because each request of a large entry needs them. */
function positionsIn(effects: readonly StateEffect[]): ReadonlyMap<string, number> {
  return answerPositions.getOrInsertComputed(effects, () => {
    const positions = new Map<string, number>();
    for (const [position, effect] of effects.entries()) {
      // Each request of a test has a record of its own, so no effect answers two of them.
      if (effect.type === "respond") positions.getOrInsert(`${effect.sessionId} ${effect.firstRequestId}`, position);
      else if (effect.type === "refused" || effect.type === "evicted")
        positions.getOrInsert(`${effect.sessionId} ${effect.requestId}`, position);
    }
    return positions;
  });
}

const answerPositions = new WeakMap<readonly StateEffect[], ReadonlyMap<string, number>>();
