import type { Refusal } from "../../../generated/protocol/messages.ts";

/** Why a server has no capacity for a request at present. */
export interface Overload {
  /** The name of a limit or a rate. */
  readonly limit: string;
  /** Whether the caller has used up its own quota, while other callers may still be served. */
  readonly isQuota: boolean;
  readonly retryAfterMs: number;
}

/** The one limit that has its own error code when it is reached. */
export const keysLimit = "idempotencyKeysBytesMax";

/** The capability by which a gateway says that it understands an `overloadRefusal`. */
export const refusalsCapability = "hawser-refusals";

/** Describes the cause and the time to wait. Released clients parse the time from the end of the text. */
export function overloadText({ limit, isQuota, retryAfterMs }: Overload): string {
  const who = isQuota ? "this caller has used up its quota of" : "all callers together have used up";
  return `${who} ${limit}; try again in ${Math.ceil(retryAfterMs)} ms`;
}

/**
 * The refusal for lack of capacity. The protocol's `Overloaded` is not used, because it has no field for a
 * cause and makes a client repeat the request.
 */
export function overloadRefusal(shortage: Overload): Refusal {
  const retryAfter = Math.min(Math.max(0, Math.ceil(shortage.retryAfterMs)), Number.MAX_SAFE_INTEGER);
  return { kind: "Overloaded", detail: overloadText(shortage), limit: shortage.limit, retryAfter };
}
