/** A command leaves promises behind. The server then starts again from its log, and the program rejects one of its own. */
import { once } from "node:events";
import { createServer } from "node:net";
import { connect } from "hawser/client";
import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { until } from "../support/until.ts";
import { built, Probe } from "./probe.ts";

const broken = createServer((socket) => socket.on("data", () => socket.destroy())).listen(0, "127.0.0.1");
await once(broken, "listening");
const { port } = broken.address() as { readonly port: number };

async function fail(text: string, before?: Promise<unknown>): Promise<never> {
  if (before !== undefined) await before;
  throw new Error(text);
}

class Task extends Promise<never> {
  constructor(text: string) {
    super((_, reject) => reject(new Error(text.trim())));
  }
}

const [directory] = process.argv.slice(2) as [string];

function action(): string {
  void new Task("in a subclass");
  void fail("at once");
  void Promise.resolve().then(() => Promise.reject("no error"));
  void (async () => {
    await fetch(`http://127.0.0.1:${port}/`).catch(() => {});
    throw new Error("after a fetch");
  })();
  return "answered";
}

for (const run of ["live", "replay"]) {
  const lines: string[] = [];
  const log = (fields: object, message: string) => void lines.push(JSON.stringify({ run, message, ...fields }));
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: lmdbEngine({ directory }),
    stateMachine: Object.assign(new Probe(1), { path: "commands.Run", action }).service(),
    snapshotAtStop: false,
    logger: { debug() {}, info() {}, warn: log, error: log },
  });
  const client = await connect({ members: { a: server.address }, codec: built.clientCodec() });
  const { text } = await client.submit({ type: "Run" }, { idempotencyKey: "the same key in both runs" });
  await until(() => lines.some((line) => line.includes("after a fetch")));
  console.log([...lines, JSON.stringify({ run, text })].join("\n"));
  if (run === "replay") void fail("the program's own", client.query({ type: "Count" }));
  else await client.close().then(() => server.stop());
}
