/**
 * One member of the key-value store: a single one with its data in a directory, or one of several on etcd. `--help` lists the
 * settings. With `--status` it also logs what the cluster's example shows, every half second.
 *
 *     npm run example -- examples/key-value/server.ts [--address tcp://127.0.0.1:7000] [--data ./data]
 *     npm run example -- examples/key-value/server.ts --etcd http://127.0.0.1:2379 --member a --members a=tcp://…,b=tcp://…
 */
import { createHash } from "node:crypto";
import { runService } from "hawser";
import { typed } from "hawser/server";
import type { ServerStatus } from "./server-process.ts";
import { KeyValueStore, storeCodec } from "./state-machine.ts";

const STATUS_INTERVAL_MS = 500;

const store = new KeyValueStore();
const { server, logger } = await runService({
  stateMachine: typed(storeCodec, store),
  args: process.argv.slice(2).filter((argument) => argument !== "--status"),
  // A free port lets several members run on one machine.
  defaults: { adminAddress: "http://127.0.0.1:0" },
});
let appliedBefore = -1;
if (process.argv.includes("--status")) setInterval(logStatus, STATUS_INTERVAL_MS);

function logStatus(): void {
  const { leadership, appliedIndex, sessionCount: sessions } = server;
  const isIdle = appliedIndex === appliedBefore;
  appliedBefore = appliedIndex;
  const status: ServerStatus = {
    ...(leadership.role === "leader" ? leadership : { role: "follower" }),
    appliedIndex,
    sessions,
    commands: store.commandCount,
    ...(isIdle && { digest: digestOfStore() }),
  };
  logger.info({ event: "status", status }, "the status");
}

function digestOfStore(): string {
  const hash = createHash("sha256");
  for (const chunk of store.snapshot()) hash.update(storeCodec.snapshot.encode(chunk));
  return hash.digest("hex").slice(0, 16);
}
