/**
 * Serves `courier` with the code beside it, until its standard input ends. For each line of input it prints its state:
 *
 *     serve-courier.child.ts '{"version":1,"directory":"data"}'
 */
import { createInterface } from "node:readline";
import { startServer } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { lmdbEngine } from "hawser/server/lmdb";
import { courier } from "./courier.ts";

const { version, directory, endpoints, members, memberId = "a" } = JSON.parse(process.argv[2] ?? "");
const server = await startServer({
  memberId,
  members,
  address: members?.[memberId] ?? "tcp://127.0.0.1:0",
  engine: endpoints === undefined ? lmdbEngine({ directory }) : etcdEngine({ endpoints, memberId }),
  stateMachine: courier(version, true),
  claims: () => ({ depot: "north" }),
  onReport() {},
});
console.log("serving");
for await (const line of createInterface({ input: process.stdin })) {
  const { phase, version, isRewriting = false } = server.status();
  const customers = [...(server.inspect()?.rows("customers") ?? [])].map((row) => row["parcels"]);
  console.log(`${line} ${JSON.stringify({ phase, version, isRewriting, customers })}`);
}
await server.stop();
