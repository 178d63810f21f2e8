/**
 * Repeats each workload within one command, and prints how many results were wrong. The server's own watchdog looks at each
 * command and names it. With the argument `often`, another thread also interrupts it without a pause, in the same ways.
 */
import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { connect } from "hawser/client";
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { overwriteLastMatch, workloads } from "./workloads.ts";

const isOften = process.argv[2] === "often";
const interruptions = new Int32Array(new SharedArrayBuffer(4));
const events: string[] = [];
let isInHandler = false;
let linesInHandlers = 0;

function log({ event }: { readonly event?: string }): void {
  overwriteLastMatch();
  events.push(String(event));
  if (isInHandler) linesInHandlers += 1;
}

// The real one runs regular expressions of its own, which would hide those of its trap.
globalThis.fetch = (() => undefined) as never;
const { built, Probe } = await import("../probe.ts");

const probe = Object.assign(new Probe(undefined), { path: "commands.Run" });
const server = await startServer({
  memberId: "a",
  address: "tcp://127.0.0.1:0",
  engine: memoryEngine(),
  stateMachine: probe.service(),
  logger: { debug: log, info: log, warn: log, error: log },
  limits: { handlerCpuMsMax: isOften ? 60_000 : 1 },
});
const client = await connect({ members: { a: server.address }, codec: built.clientCodec(), requestTimeoutMs: 300_000 });
if (isOften) {
  const thread = new Worker(new URL("./interrupter.child.ts", import.meta.url), { workerData: interruptions });
  await once(thread, "message");
  thread.unref();
}
Error.prepareStackTrace = (error) => `${error.name} ${overwriteLastMatch()}`;

const wrong: Record<string, number> = {};
for (const [name, workload] of Object.entries(workloads)) {
  const expected = workload();
  probe.action = () => {
    const enough = Atomics.load(interruptions, 0) + (isOften ? 300 : 0);
    const endsAt = performance.now() + (isOften ? 0 : 400);
    let count = 0;
    isInHandler = true;
    while (Atomics.load(interruptions, 0) < enough || performance.now() < endsAt)
      if (workload() !== expected) count += 1;
    isInHandler = false;
    return count;
  };
  wrong[name] = Number((await client.submit({ type: "Run" }))["text"]);
}
await client.close();
await server.stop();
console.log(JSON.stringify({ wrong, linesInHandlers, events, interruptions: interruptions[0] }));
