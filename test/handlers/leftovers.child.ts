/**
 * A command leaves work behind: `leftovers.child.ts [DIRECTORY]`. The server then starts again from its log, and the program
 * rejects a promise of its own. Without a directory, the command runs in the test kit.
 */
import { once } from "node:events";
import { createServer } from "node:http";
import { connect } from "hawser/client";
import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { testService } from "hawser/testing";
import { until } from "../support/until.ts";
import { built, Probe, type ProbeContext } from "./probe.ts";

const paths: unknown[] = [];
const peer = createServer(({ url }, response) => response.end(`${paths.push(url)}`)).listen(0, "127.0.0.1");
await once(peer.unref(), "listening");
const url = `http://127.0.0.1:${(peer.address() as { readonly port: number }).port}`;

async function fail(text: string, before?: Promise<unknown>): Promise<never> {
  if (before !== undefined) await before;
  throw new Error(text);
}

class Task extends Promise<never> {
  constructor(text: string) {
    super((_, reject) => reject(new Error(text.trim())));
  }
}

const [directory] = process.argv.slice(2);

function action({ tables }: ProbeContext): string {
  void new Task("in a subclass");
  void fail("at once");
  void fail("caught").catch(() => {});
  void Promise.resolve().then(() => Promise.reject("no error"));
  void Promise.resolve().then(() => void Promise.reject(new Error("a second promise")));
  setTimeout(() => tables.items.put({ number: 1, text: "too late" }));
  void (async () => {
    // Only a timer can end this loop.
    const signal = AbortSignal.timeout(1);
    do await fetch(`${url}/in-the-call`, { signal }).catch(() => {});
    while (!signal.aborted);
  })();
  void (async () => {
    await new Promise((resolve) => setTimeout(resolve));
    await fetch(`${url}/after-the-call`).catch(() => {});
    throw new Error("after a fetch");
  })();
  return "answered";
}

const newService = () => Object.assign(new Probe(1), { path: "commands.Run", action }).service();

if (directory === undefined) {
  const session = await (await testService(newService, { codec: built.clientCodec() })).session();
  await session.submit({ type: "Run" });
  await until(() => false);
}

for (const run of ["live", "replay"]) {
  const lines: string[] = [];
  const log = (fields: object, message: string) => void lines.push(JSON.stringify({ run, message, ...fields }));
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: lmdbEngine({ directory: directory as string }),
    stateMachine: newService(),
    snapshotAtStop: false,
    logger: { debug() {}, info() {}, warn: log, error: log },
  });
  const client = await connect({ members: { a: server.address }, codec: built.clientCodec() });
  const { text } = await client.submit({ type: "Run" }, { idempotencyKey: "the same key in both runs" });
  await until(() => lines.some((line) => line.includes("after a fetch")));
  await fetch(`${url}/${run}`);
  const { items } = await client.query({ type: "Count" });
  console.log([...lines, JSON.stringify({ run, text, items, paths })].join("\n"));
  if (run === "replay") void fail("the program's own", client.query({ type: "Count" }));
  else await client.close().then(() => server.stop());
}
