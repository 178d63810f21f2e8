/**
 * Fills a store of the service `stock`, and records its content as clients saw it:
 *
 *     write-stock.child.ts stopped|killed|etcd|backup|final-backup DIRECTORY
 *
 * `killed` and `etcd` have a busy day and four changes of the version after their snapshot. `test/released/README.md`
 * explains how to run it.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { httpApi } from "hawser/http";
import { limits, type Server, startServer } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { lmdbEngine } from "hawser/server/lmdb";
import { startEtcdCluster } from "../../../../examples/cluster/etcd-process.ts";
import { dumpEtcd } from "../etcd-dump.ts";
import { busyDay, clientOf, HOUR_MS, holderOf, order, post, rowsOf, smallLimits, until } from "./busy-day.ts";
import { api } from "./generated/http.ts";
import { stock } from "./stock.ts";
import type { StockContent } from "./stock-content.ts";

const CENTURY_MS = 100 * 365 * 24 * HOUR_MS;
/** Longer than the rest of this program takes. */
const SOON_MS = 10_000;
const [kind = "", directory = ""] = process.argv.slice(2);
const data = kind.endsWith("backup") ? mkdtempSync(join(tmpdir(), "hawser-stock-")) : directory;
const cluster = kind === "etcd" ? await startEtcdCluster(1) : undefined;
const hasLongLog = kind === "killed" || kind === "etcd";
const keys: Record<string, number> = {};
const httpKeys: Record<string, number> = {};
const [farTimers, farJobs, calls]: [string[], number[], string[]] = [[], [], []];
mkdirSync(directory, { recursive: true });
Object.assign(limits, smallLimits);

const first = await start(1, CENTURY_MS);
await busyDay(first.members, first.url, "monday");
await leaveForLater(first, "before-snapshot");
await first.stop();

// The keys of this server expire in the log of the next one.
const second = await start(1, 500);
await using brief = await clientOf(second.members);
await brief.submit({ type: "Add", name: "brief", amount: 1 }, { idempotencyKey: "brief" });
await brief.disconnect();
await second.stop();

// The job that waits for a century has a place in the queue.
Object.assign(limits, { workPendingMax: smallLimits.workPendingMax + 1 });
const last = await start(3, CENTURY_MS, hasLongLog);
calls.length = 0;
await busyDay(last.members, last.url, "tuesday");
const client = await clientOf(last.members);
await client.submit({ type: "Add", name: "brief", amount: 1 }, { idempotencyKey: "brief" });
await holderOf(last.members, () => order(client, "running"));
await order(client, "waiting in version 1");
for (const version of [2, 1, 2]) await changeTo(last.server, version);
await order(client, "delayed in version 2", SOON_MS);
await client.submit({ type: "Remind", name: "soon", afterMs: SOON_MS });
await leaveForLater(last, "after-snapshot");
await changeTo(last.server, 3);
await client.submit({ type: "Add", name: "last", amount: 7 });

const rows = await rowsOf(await clientOf(last.members, 2));
const owed = ["done delayed in version 2", "done running", "done waiting in version 1", "reminder soon"];
const content: StockContent = { rows, calls: hasLongLog ? calls : [], keys, httpKeys, farTimers, farJobs, owed };
writeFileSync(join(directory, "content.json"), `${JSON.stringify(content, undefined, 2)}\n`);
// An idle leader writes the check of its last entry.
await delay(500);
if (kind === "killed") process.kill(process.pid, "SIGKILL");
if (kind === "final-backup") await last.server.retire();
if (kind.endsWith("backup")) writeFileSync(join(directory, "backup"), await buffer(last.server.backup()));
await last.stop();
if (cluster !== undefined) {
  const stored = await dumpEtcd(cluster.endpoints[0] ?? "");
  writeFileSync(join(directory, "store.json"), `${JSON.stringify(stored, undefined, 2)}\n`);
  await cluster.end();
}
if (data !== directory) rmSync(data, { recursive: true });
process.exit(); // Otherwise the clients would search for their server for ever.

/** `failsSnapshots`: the rollback to an older version stores a snapshot, which would replace the log. */
async function start(version: number, idempotencyKeptMs: number, failsSnapshots = false) {
  const engine = cluster
    ? etcdEngine({ endpoints: cluster.endpoints, memberId: "a" })
    : lmdbEngine({ directory: data });
  if (failsSnapshots) engine.saveSnapshot = () => Promise.reject(new Error("no snapshot today"));
  const address = "tcp://127.0.0.1:0";
  const stateMachine = stock(version, (call) => calls.push(call));
  const options = { memberId: "a", address, idempotencyKeptMs, onReport() {} };
  const server = await startServer({ ...options, engine, stateMachine });
  server.setMembers({ a: server.address });
  const http = httpApi({ server, api, user: ({ token }) => token, workers: ["worker"] });
  const url = await http.listen({ address: "http://127.0.0.1:0" });
  return { server, url, members: { a: server.address }, stop: () => http.stop().then(() => server.stop()) };
}

/** Leaves two keys, a timer and a job that outlast every test. */
async function leaveForLater({ members, url }: Awaited<ReturnType<typeof start>>, name: string): Promise<void> {
  await using client = await clientOf(members);
  const answer = await client.submit({ type: "Add", name, amount: 1 }, { idempotencyKey: name });
  if (answer.type === "Number") keys[name] = answer.value;
  const response = await post(`${url}/commands/Add`, "ann", { name, amount: 1 }, name);
  httpKeys[name] = ((await response.json()) as { readonly value: number }).value;
  await client.submit({ type: "Remind", name, afterMs: CENTURY_MS });
  farTimers.push(name);
  farJobs.push(await order(client, name, CENTURY_MS));
}

/** Returns when the rows are rewritten, for which the service has a timer of its own. */
async function changeTo(server: Server, version: number): Promise<void> {
  const { timers } = server.serviceStatus();
  await server.upgrade({ version }).catch((error: Error) => {
    if (!error.message.includes("no snapshot today")) throw error;
  });
  await until(() => server.serviceStatus().timers === timers);
}
