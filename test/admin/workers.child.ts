/** Lets two workers of a cluster start an admin endpoint at the given address, and prints what each got. */
import cluster from "node:cluster";
import { once } from "node:events";
import { startAdminEndpoint } from "hawser/admin";
import { createServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { Notebook } from "../support/notebook.ts";

if (cluster.isPrimary) {
  const workers = [cluster.fork(), cluster.fork()];
  const outcomes = await Promise.all(workers.map(async (worker) => (await once(worker, "message"))[0]));
  console.log(outcomes.sort().join());
  for (const worker of workers) worker.process.kill();
} else {
  const address = "tcp://127.0.0.1:0";
  const server = createServer({ memberId: "a", address, engine: memoryEngine(), stateMachine: new Notebook() });
  const outcome = await startAdminEndpoint({ server, address: process.argv[2] }).then(
    () => "listens",
    ({ code }) => code,
  );
  process.send?.(outcome);
}
