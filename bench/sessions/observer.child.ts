/** Runs one real client beside the crowd, and measures its commands: `observer.child.ts PORT [BYTES]`. */
import { connect } from "hawser/client";
import { percentile } from "../measure.ts";
import { answerRequests } from "../transport/requests.ts";
import type { CommandTimes, ObserverRequest } from "./requests.ts";

const client = await connect({ members: { a: `tcp://127.0.0.1:${process.argv[2]}` } });
const payload = new Uint8Array(Number(process.argv[3] ?? 64));
/** Times are in milliseconds since the Unix epoch. */
let times: { readonly dueAt: number; readonly tookMs: number }[] = [];
let firstAnswerAt = Number.POSITIVE_INFINITY;
let pace: NodeJS.Timeout | undefined;
answerRequests<ObserverRequest>({}, (request) => {
  if (request.kind === "end") return end(request.from, request.until);
  begin();
  return null;
});

/**
 * Sends a command whenever one is due, even if earlier ones are not answered. So a pause of the server delays all of
 * them.
 */
function begin(): void {
  times = [];
  firstAnswerAt = Number.POSITIVE_INFINITY;
  let dueAt = Date.now();
  pace = setInterval(() => {
    for (; dueAt <= Date.now(); dueAt += intervalMs) void command(dueAt);
  }, 1);
}

async function command(dueAt: number): Promise<void> {
  await client.submit(payload);
  const now = Date.now();
  times.push({ dueAt, tookMs: performance.timeOrigin + performance.now() - dueAt });
  firstAnswerAt = Math.min(firstAnswerAt, now);
}

/** Excludes commands that were due before the client had reconnected, because their times only measure that delay. */
async function end(from: number, until: number): Promise<CommandTimes> {
  clearInterval(pace);
  await client.submit(payload);
  const since = Math.max(from, firstAnswerAt);
  const tookMs = times.filter(({ dueAt }) => dueAt >= since && dueAt <= until).map((each) => each.tookMs);
  return {
    commands: tookMs.length,
    p50Ms: percentile(tookMs, 0.5),
    p99Ms: percentile(tookMs, 0.99),
    maxMs: percentile(tookMs, 1),
  };
}

/** Time between two commands. */
const intervalMs = 5;
