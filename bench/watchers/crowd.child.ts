/** Runs the watchers in their own process, each on a TCP connection of its own: `crowd.child.ts hawser|consistent|bare PORT COUNT`. */
import { once } from "node:events";
import { createConnection } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect } from "hawser/client";
import { answerRequests } from "../transport/requests.ts";
import { ANSWER_BYTES, type CrowdRequest } from "./requests.ts";

const [, , kind, port = "0", count = "0"] = process.argv;
/** The last change that each watcher has seen. */
const seen = new Array<number>(Number(count)).fill(-1);
const clients: Client[] = [];
let watching: AbortController[] = [];
let answers = 0;
const AT_ONCE = 200;

for (let from = 0; from < seen.length; from += AT_ONCE) {
  const numbers = seen.slice(from, from + AT_ONCE).map((_, offset) => from + offset);
  await Promise.all(numbers.map(kind === "bare" ? openBare : open));
}

answerRequests<CrowdRequest>({}, async (request) => {
  if (request.kind === "await") return reached(request.change, request.watchers);
  if (request.kind === "submit") {
    const keyOf = (number: number) => Buffer.from(String({ own: number, same: 0, unwatched: -1 }[request.changes]));
    const results = await Promise.all(clients.slice(0, request.writers).map((one, at) => one.submit(keyOf(at))));
    return Math.max(...results.map((result) => Number(Buffer.from(result).toString())));
  }
  for (const controller of watching) controller.abort();
  seen.fill(-1);
  if (request.keys === "none") return null;
  watching = clients.map((client, number) => watch(client, number, request.keys === "own" ? number : 0));
  return reached(0, seen.length);
});

async function reached(change: number, watchers: number): Promise<number> {
  while (seen.filter((last) => last >= change).length < watchers) await sleep(10);
  return answers;
}

/** The bare server's first write shows that it has accepted the connection. */
async function openBare(number: number): Promise<void> {
  const socket = createConnection(Number(port), "127.0.0.1").on("error", () => {});
  socket.on("data", () => {
    answers += 1;
    seen[number] = Math.floor(socket.bytesRead / ANSWER_BYTES) - 1;
  });
  await once(socket, "data");
}

/** Keep-alives would add to the measured time, so they are rare. */
async function open(): Promise<void> {
  const times = { sessionTimeoutMs: 3_600_000, keepAliveIntervalMs: 1_000_000, connectTimeoutMs: 300_000 };
  clients.push(
    await connect({ members: { a: `tcp://127.0.0.1:${port}` }, consistentWatches: kind === "consistent", ...times }),
  );
}

function watch(client: Client, number: number, key: number): AbortController {
  const controller = new AbortController();
  const read = async () => {
    for await (const answer of client.watch(Buffer.from(String(key)), { signal: controller.signal })) {
      answers += 1;
      seen[number] = Number(Buffer.from(answer.subarray(0, 16)).toString());
    }
  };
  read().catch((error: unknown) => {
    if (!controller.signal.aborted) throw error;
  });
  return controller;
}
