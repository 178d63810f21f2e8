/** Serves `heap.yaml` from a directory: `heap-server.child.ts GENERATED DIRECTORY`. It stops when its input ends. */
import { join } from "node:path";
import { limits, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { heapService } from "./heap-service.ts";

const [generated = "", directory = ""] = process.argv.slice(2);
const { definition } = await import(join(generated, "service.ts"));
Object.assign(limits, { workPendingMax: Number.POSITIVE_INFINITY });
const server = await startServer({
  memberId: "a",
  address: "tcp://127.0.0.1:0",
  engine: lmdbEngine({ directory }),
  stateMachine: heapService(definition),
  onReport: ({ type }) => console.log(`report ${type}`),
});
console.log(`address ${server.address}`);
for await (const line of process.stdin) {
  if (String(line).startsWith("back")) await server.upgrade({ version: 1 });
  globalThis.gc?.();
  console.log(`heap ${process.memoryUsage().heapUsed} ${server.serviceStatus().heap?.bytes}`);
}
await server.stop();
