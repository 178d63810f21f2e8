import { marks } from "./caller-text.ts";

/** Why a server has no room for a request at present. */
export interface Shortage {
  /** The name of a limit or a rate. */
  readonly limit: string;
  /** Whether the caller has used up its own share, while others may still have room. */
  readonly isShare: boolean;
  readonly retryAfterMs: number;
}

/** The limit whose shortage has an error code of its own. */
export const keysLimit = "idempotencyKeysBytesMax";

/** The capability by which a gateway says that it reads the text of a shortage. */
export const refusalsCapability = "hawser-refusals";

/** Says the cause and the time to wait. Clients read the time from its end. */
export function shortageText({ limit, isShare, retryAfterMs }: Shortage): string {
  const who = isShare ? "this caller has used up its share of" : "all callers together have used up";
  return `${who} ${limit}; try again in ${Math.ceil(retryAfterMs)} ms`;
}

/** The detail of a refusal. The protocol's `Overloaded` has no room for a cause, and makes a client repeat the request. */
export function shortageDetail(shortage: Shortage): string {
  return marks.share + shortageText(shortage);
}

/** The time to wait in the text of a shortage. */
export function retryAfterIn(text: string): number {
  return Number(/ in (\d{1,16}) ms$/.exec(text)?.[1] ?? 0);
}
