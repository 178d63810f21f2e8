/**
 * One member of the key-value store: a single one with its data in a directory, or one of several on etcd.
 *
 *     npm run example -- examples/key-value/server.ts [--address tcp://127.0.0.1:7000] [--data ./data]
 *     npm run example -- examples/key-value/server.ts --etcd http://127.0.0.1:2379 --member a --members a=tcp://…,b=tcp://…
 */
import { createHash } from "node:crypto";
import { type Server, startServer, typed } from "hawser/server";
import { onInterrupt } from "./command-line.ts";
import { problemOf, serverCommandLine } from "./server-command-line.ts";
import type { ServerStatus } from "./server-process.ts";
import { KeyValueStore, storeCodec } from "./state-machine.ts";
import { tellReady } from "./systemd.ts";

const STATUS_INTERVAL_MS = 500;
/** Types of reports that an operator should see. */
const TROUBLE: ReadonlySet<string> = new Set([
  "ledByStranger",
  "nameTaken",
  "stateMachineError",
  "snapshotFailed",
  "storageFillsUp",
  "storageStalls",
  "compactionDenied",
  "cleanupFailed",
  "engineProblem",
]);

const { status, membership, where } = serverCommandLine();
try {
  const store = new KeyValueStore();
  const server = await startServer({
    ...membership(),
    stateMachine: typed(storeCodec, store),
    onReport: (report) => {
      if (TROUBLE.has(report.type)) console.error(report);
    },
  });
  console.log(`serving at ${server.address}, data in ${where}`);
  tellReady();
  if (status) setInterval(statusLines(server, store), STATUS_INTERVAL_MS);
  onInterrupt(() => server.stop());
  await server.stopped;
  process.exit(0);
} catch (error) {
  console.error(problemOf(error));
  process.exit(2);
}

function statusLines(server: Server, store: KeyValueStore): () => void {
  let appliedBefore = -1;
  return () => {
    const { leadership, appliedIndex, sessionCount: sessions } = server;
    const isIdle = appliedIndex === appliedBefore;
    appliedBefore = appliedIndex;
    const line: ServerStatus = {
      ...(leadership.role === "leader" ? leadership : { role: "follower" }),
      appliedIndex,
      sessions,
      commands: store.commandCount,
      ...(isIdle && { digest: digestOf(store) }),
    };
    console.log(JSON.stringify(line));
  };
}

function digestOf(store: KeyValueStore): string {
  const hash = createHash("sha256");
  for (const chunk of store.snapshot()) hash.update(storeCodec.snapshot.encode(chunk));
  return hash.digest("hex").slice(0, 16);
}
