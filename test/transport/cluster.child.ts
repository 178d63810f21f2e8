import cluster from "node:cluster";
import { once } from "node:events";
import { webSocketServer } from "../../runtime/transport/websocket/server.ts";
import { zmtp } from "../../runtime/transport/zmtp/index.ts";
import { ServerEnd } from "../support/ends.ts";

/** Lets two workers of node:cluster listen at ADDRESS, and prints what became of each. */
const [address = ""] = process.argv.slice(2);
if (cluster.isPrimary) {
  const workers = [cluster.fork(), cluster.fork()];
  const outcomes = await Promise.all(workers.map(async (worker) => (await once(worker, "message"))[0]));
  console.log(`outcomes ${outcomes.sort().join(" ")}`);
  for (const worker of workers) worker.kill();
} else {
  const listening = ServerEnd.listen(address.startsWith("ws") ? webSocketServer() : zmtp, address);
  process.send?.(
    await listening.then(
      () => "listens",
      (error) => error.code,
    ),
  );
}
