import { marks } from "./caller-context.ts";

/** Why a server has no capacity for a request at present. */
export interface Shortage {
  /** The name of a limit or a rate. */
  readonly limit: string;
  /** Whether the caller has used up its own quota, while other callers may still be served. */
  readonly isShare: boolean;
  readonly retryAfterMs: number;
}

/** The one limit that has its own error code when it is reached. */
export const keysLimit = "idempotencyKeysBytesMax";

/** The capability by which a gateway says that it can parse `shortageText`. */
export const refusalsCapability = "hawser-refusals";

/** Describes the cause and the time to wait. Clients parse the time from the end of the text. */
export function shortageText({ limit, isShare, retryAfterMs }: Shortage): string {
  const who = isShare ? "this caller has used up its share of" : "all callers together have used up";
  return `${who} ${limit}; try again in ${Math.ceil(retryAfterMs)} ms`;
}

/**
 * The detail of a refusal for lack of capacity. The protocol's `Overloaded` is not used, because it has no field for a
 * cause and makes a client repeat the request.
 */
export function shortageDetail(shortage: Shortage): string {
  return marks.share + shortageText(shortage);
}

/** The time to wait in the text of a shortage. */
export function retryAfterIn(text: string): number {
  return Number(/ in (\d{1,16}) ms$/.exec(text)?.[1] ?? 0);
}
