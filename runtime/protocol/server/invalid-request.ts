import type { QueryFailure, RequestFailure } from "../../../generated/protocol/messages.ts";
import type { ReplicatedState } from "../replicated/replicated-state.ts";

/** The reason for a command or query that the state machine has refused by an error. */
export function invalidRequest({ callVersions }: ReplicatedState, detail: string): RequestFailure & QueryFailure {
  const reason = { type: "InvalidRequest", detail } as const;
  return callVersions?.saysAnswerTooNew(detail) ? { ...reason, cause: "AnswerTooNew" } : reason;
}
