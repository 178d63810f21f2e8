/** Serves `heap.yaml` from a directory: `heap-server.child.ts GENERATED DIRECTORY`. It stops when its input ends. */

import { createHash } from "node:crypto";
import { join } from "node:path";
import { limits, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { problemsOf } from "../../runtime/operations/monitoring/problems.ts";
import { servingOlder } from "../../verify/shared/batched-migrations.ts";
import { additions, heapService } from "./heap-service.ts";

const [generated = "", directory = ""] = process.argv.slice(2);
const { definition } = await import(join(generated, "service.ts"));
Object.assign(limits, { workPendingMax: Number.POSITIVE_INFINITY });
let order = "";
const stateMachine = heapService(definition, (context) => {
  const { blobs } = context.tables;
  if (order === "back adding") for (let id = 0; id < 100_000; id++) additions["orders"]?.(id, context);
  if (order === "back replacing") for (let id = 0; id < blobs.size; id++) additions["otherBlobs"]?.(id, context);
});
const server = await startServer({
  memberId: "a",
  address: "tcp://127.0.0.1:0",
  engine: lmdbEngine({ directory }),
  stateMachine: servingOlder(stateMachine),
  onReport: (report) =>
    console.log(`report ${report.type}${report.type === "requestRefused" ? ` ${report.limit}` : ""}`),
});
console.log(`address ${server.address}`);
let view: Iterable<Uint8Array> | AsyncIterable<Uint8Array> | undefined;
for await (const line of process.stdin) {
  order = String(line).trim();
  if (order.startsWith("back"))
    await server
      .upgrade({ version: 1, acceptLoss: order === "back adding" })
      .catch((error: Error) => console.log(`refused ${error.message}`));
  if (order === "problems") for (const { text } of problemsOf(server.problemFacts())) console.log(text);
  if (order === "view") view = stateMachine.snapshotView?.({ version: 2 });
  if (order === "hash") {
    const hash = createHash("sha256");
    for await (const chunk of view ?? stateMachine.snapshot({ version: 2 })) hash.update(chunk);
    view = undefined;
    console.log(`hash ${hash.digest("hex")}`);
  }
  globalThis.gc?.();
  console.log(`heap ${process.memoryUsage().heapUsed} ${server.serviceStatus().heap?.bytes}`);
}
await server.stop();
