/**
 * Runs a server of the journal in its own process: `journal.child.ts ADDRESS DIRECTORY SNAPSHOT_ENTRIES`. It speaks
 * WebSocket at a `ws://` address.
 */
import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { webSocketServer } from "hawser/transport/websocket/server";
import { Journal } from "../support/journal.ts";

const [address = "", directory = "", snapshotEntries = ""] = process.argv.slice(2);
const server = await startServer({
  memberId: "node-1",
  address,
  transport: address.startsWith("ws:") ? webSocketServer() : "zmtp",
  engine: lmdbEngine({ directory }),
  stateMachine: new Journal(),
  snapshotEntries: Number(snapshotEntries),
  onReport: (report) => {
    if (report.type === "snapshotFailed") console.error(report);
  },
});
process.on("SIGTERM", () => void server.stop());
console.log(server.address);
await server.stopped;
