/** Runs one tenant in its own process: `tenant.child.ts modest|greedy WEBSOCKET_PORT HTTP_PORT`. */
import { Agent, request } from "node:http";
import { setPriority } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { connect, isRequestError } from "hawser/client";
import { webSocket } from "hawser/transport/websocket";
import { percentile } from "../measure.ts";
import type { TransportName } from "../show/quotas.ts";
import { answerRequests } from "../transport/requests.ts";
import { clientCodec } from "./generated/codec.ts";
import type { TenantRequest, TenantTurn } from "./requests.ts";

const [, , token = "", webSocketPort, httpPort] = process.argv;
const isGreedy = token === "greedy";
const GREEDY_LOOPS: Readonly<Record<TransportName, number>> = { http: 32, webSocket: 256 };
const MODEST_PAUSE_MS = 5;

// Real tenants have machines of their own, so the greedy one must not take the core from the modest one's process.
if (isGreedy) setPriority(19);

const agent = new Agent({ keepAlive: true });
const client = await connect({
  members: { a: `ws://127.0.0.1:${webSocketPort}/hawser` },
  transport: webSocket({ token }),
  codec: clientCodec(1),
});
let turn: Promise<TenantTurn> | undefined;
let isOver = false;

answerRequests<TenantRequest>({}, (asked) => {
  isOver = asked.kind === "end";
  if (asked.kind === "end") return turn;
  turn = run(asked.transport);
  return null;
});

async function run(transport: TransportName): Promise<TenantTurn> {
  const servedMs: number[] = [];
  let refused = 0;
  const began = performance.now();
  const loop = async (): Promise<void> => {
    while (!isOver) {
      const sentAt = performance.now();
      if (await (transport === "http" ? post() : submit())) servedMs.push(performance.now() - sentAt);
      else refused += 1;
      if (!isGreedy) await sleep(MODEST_PAUSE_MS);
    }
  };
  await Promise.all(Array.from({ length: isGreedy ? GREEDY_LOOPS[transport] : 1 }, loop));
  const seconds = (performance.now() - began) / 1_000;
  return {
    p50Ms: percentile(servedMs, 0.5),
    p99Ms: percentile(servedMs, 0.99),
    servedPerSecond: servedMs.length / seconds,
    refusedPerSecond: refused / seconds,
  };
}

/** Resolves with false if the command was refused because of overload. */
async function submit(): Promise<boolean> {
  try {
    await client.submit({ type: "Raise" });
    return true;
  } catch (error) {
    if (isRequestError(error) && error.code === "ERR_OVERLOADED") return false;
    throw error;
  }
}

function post(): Promise<boolean> {
  const headers = { authorization: `Bearer ${token}` };
  const options = { agent, headers, method: "POST", host: "127.0.0.1", port: httpPort, path: "/commands/Raise" };
  return new Promise((resolve, reject) => {
    const sent = request(options, (response) => {
      const { statusCode } = response;
      if (statusCode !== 200 && statusCode !== 429) reject(new Error(`a command got the status ${statusCode}`));
      response.resume().on("end", () => resolve(statusCode === 200));
    });
    sent.on("error", reject).end();
  });
}
