import { nextBackoffMs } from "../shared/doubling.ts";
import type { ServerEndpointLimits } from "./limits.ts";

/**
 * How long to wait before checking again whether a connection still carries earlier frames. Transports do not say when
 * they are done. The pauses begin short, so a fast link loses little time, and grow, so a slow one costs little work.
 */
export function nextPauseMs(lastPauseMs: number, { linkPauseMaxMs }: ServerEndpointLimits): number {
  return nextBackoffMs(lastPauseMs, 1, linkPauseMaxMs);
}
