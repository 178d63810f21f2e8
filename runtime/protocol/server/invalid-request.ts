import type { QueryFailureInvalidRequest, Refusal } from "../../../generated/protocol/messages.ts";
import { printRefusal } from "../shared/old-protocols/error-texts.ts";

/** The reason for a refused call, for clients of every version. The codec leaves out the fields that a version lacks. */
export function invalidRequest(refusal: Refusal): QueryFailureInvalidRequest {
  const reason = { type: "InvalidRequest", detail: printRefusal(refusal), refusal } as const;
  return refusal.kind === "AnswerTooNew" ? { ...reason, cause: "AnswerTooNew" } : reason;
}
