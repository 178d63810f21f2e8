/** Finds out whether calls that the program has given up block a flow for good, so that only a new connection can help. */

import type { Progress } from "./call.ts";
import type { Flow } from "./flows.ts";
import { limits } from "./limits.ts";

/** What a client knows when a call has timed out before it was sent. */
export interface Starvation {
  readonly flow: Flow;
  /** The calls that hold an id. */
  readonly calls: readonly Progress[];
  readonly lacksId: boolean;
  readonly lacksPlace: boolean;
  readonly now: number;
}

/** Streams that cannot be cancelled keep their places on both sides for as long as their handlers run. */
export function blockageByStreams({ flow, calls, lacksId, lacksPlace, now }: Starvation): string | undefined {
  const isEndless = ({ endlessAt }: Progress) => endlessAt <= now;
  const areBlocking = (holders: readonly Progress[]) =>
    holders.some(isEndless) && holders.every((one) => isEndless(one) || one.state === "lost" || one.call.isQuiet);
  const isBlocked =
    (lacksPlace && areBlocking(calls.filter(({ state }) => state !== "lost"))) ||
    (lacksId && areBlocking(sharingIds(flow, calls)));
  return isBlocked ? endlessStreams : undefined;
}

export function blockageByLostCalls({ flow, calls, lacksId }: Starvation): string | undefined {
  if (!lacksId || sharingIds(flow, calls).some(({ state }) => state !== "lost")) return undefined;
  return `calls whose answers never came block ${flow.method}(); connect again, or set lateAnswerMs`;
}

export function excessOfLostCalls(count: number): string | undefined {
  return count > limits.flowLostCallsMax ? `the answers to ${count} calls never came` : undefined;
}

export const endlessStreams: string =
  "streams that the program has left still run, and block its other calls; set reconnect, or give a flow with match a cancel";

/** The server would wait for the rest, and no later call of the flow could be answered before that. */
export function unfinishedUpload({ method }: Flow): string {
  return `a call of ${method}() was left before the end of its requests; always end them, if need be with a message that gives up`;
}

function sharingIds(flow: Flow, calls: readonly Progress[]): readonly Progress[] {
  return calls.filter(({ call }) => call.flow?.match === flow.match);
}
