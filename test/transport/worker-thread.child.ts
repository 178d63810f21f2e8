import { once } from "node:events";
import { isMainThread, parentPort, Worker } from "node:worker_threads";
import { connect, type TransportName } from "hawser/client";
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { Notebook } from "../support/notebook.ts";

/** Runs a server and a client in a worker thread, and terminates it. Only `side` uses the transport. */
const [transport, side] = process.argv.slice(2);

if (isMainThread) {
  const worker = new Worker(new URL(import.meta.url), { argv: process.argv.slice(2) });
  worker.on("message", () => void worker.terminate());
  worker.on("error", (error: Error) => console.log(error.message));
  worker.on("exit", (code) => console.log(`exit ${code}`));
} else {
  const transportOf = (user: string) => (user === side ? (transport as TransportName) : "zmtp");
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    transport: transportOf("server"),
    engine: memoryEngine(),
    stateMachine: new Notebook(),
  });
  const client = await connect({ members: { a: server.address }, transport: transportOf("client") });
  await client.submit(Buffer.from("add a"));
  parentPort?.postMessage("terminate me");
  if (parentPort !== null) await once(parentPort, "message");
}
