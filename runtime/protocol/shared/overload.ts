import { marks } from "./caller-context.ts";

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

/** The capability by which a gateway says that it can parse `overloadText`. */
export const refusalsCapability = "hawser-refusals";

/** Describes the cause and the time to wait. Clients parse the time from the end of the text. */
export function overloadText({ limit, isQuota, retryAfterMs }: Overload): string {
  const who = isQuota ? "this caller has used up its quota of" : "all callers together have used up";
  return `${who} ${limit}; try again in ${Math.ceil(retryAfterMs)} ms`;
}

/**
 * The detail of a refusal for lack of capacity. The protocol's `Overloaded` is not used, because it has no field for a
 * cause and makes a client repeat the request.
 */
export function overloadDetail(shortage: Overload): string {
  return marks.share + overloadText(shortage);
}

/** The time to wait in the text of a shortage. */
export function retryAfterIn(text: string): number {
  return Number(/ in (\d{1,16}) ms$/.exec(text)?.[1] ?? 0);
}
