/**
 * Fills a store of the service `orchard`, and records its content:
 *
 *     write-orchard.child.ts stopped|killed|disk-stopped|disk-killed|etcd|backup|archive DIRECTORY
 *
 * A first server runs release 1, and stores a snapshot. A second one upgrades, rolls back and upgrades again.
 * `test/released/README.md` explains how to run it.
 */
import { randomUUID } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { etcdEngine } from "hawser/server/etcd";
import { lmdbEngine } from "hawser/server/lmdb";
import { startEtcdCluster } from "../../../../examples/cluster/etcd-process.ts";
import { ServiceMigrator } from "../../../../runtime/service/machine/upgrades/service-migrator.ts";
import { dumpEtcd } from "../etcd-dump.ts";
import { type Call, type Running, startProgram } from "../tails/program.ts";
import { until } from "../until.ts";
import { connect } from "./generated/client.ts";
import { type OrchardContent, orchard } from "./orchard.ts";

const [kind = "", directory = ""] = process.argv.slice(2);
const isKilled = kind.endsWith("killed") || kind === "etcd";
const cluster = kind === "etcd" ? await startEtcdCluster(1) : undefined;
const data = kind === "backup" || kind === "archive" ? mkdtempSync(join(tmpdir(), "hawser-orchard-")) : directory;
const calls: Call[] = [];
mkdirSync(directory, { recursive: true });
// One program then serves both releases, and writes the entries that two would write.
ServiceMigrator.prototype.rolls = () => true;

let running = await start(false);
await changeTo(1);
for (const tree of ["pear", "pear", "pear", "plum"]) await pick(1, tree);
await running[Symbol.asyncDispose]();
running = await start(false);
await changeTo(2);
await failCombinedJob();
await running.server.snapshot();
await running[Symbol.asyncDispose]();

running = await start(isKilled);
await changeTo(1);
await pick(1, "quince");
await changeTo(2);
for (const tree of ["quince", "quince"]) await pick(2, tree);
await failCombinedJob();
await spoil();
// An idle leader writes the check of its last entry, and ships it.
await delay(2_000);

const keptStates = running.server.status().keptStates ?? [];
const content: OrchardContent = {
  ...(await running.look()),
  atUnixMs: Date.now(),
  calls,
  page: await secondPage(),
  keptStates: keptStates.map(({ name, fromVersion, index }) => ({ name, fromVersion, index })),
};
writeJson("content.json", content);
if (kind === "backup") writeFileSync(join(directory, "backup"), await buffer(running.server.backup()));
if (cluster !== undefined) {
  writeJson("store.json", await dumpEtcd(cluster.endpoints[0] ?? ""));
  await cluster.end();
} else if (isKilled) {
  // Only the note of the last answered entry has the digest of this call.
  await (await connect(running.server.address)).spoil().catch(() => {});
}
if (isKilled) process.kill(process.pid, "SIGKILL");
await running[Symbol.asyncDispose]();
if (data !== directory) rmSync(data, { recursive: true });

function start(keepsTail: boolean): Promise<Running> {
  const engine = cluster
    ? etcdEngine({ endpoints: cluster.endpoints, memberId: "a" })
    : lmdbEngine({ directory: data });
  // A change of the version stores a snapshot, which would replace the tail.
  if (keepsTail) engine.saveSnapshot = () => Promise.reject(new Error("no snapshot today"));
  return startProgram(orchard(), {
    engine,
    stateStorage: kind.startsWith("disk") ? "disk" : "memory",
    continuousBackup: kind === "archive" ? { to: join(directory, "archive"), owner: "orchard/production" } : undefined,
  });
}

async function changeTo(version: number): Promise<void> {
  await running.server.upgrade({ version, acceptLoss: true }).catch((error: Error) => {
    if (!error.message.includes("no snapshot today")) throw error;
  });
}

async function pick(release: number, tree: string): Promise<void> {
  const [key, command] = [randomUUID(), { type: "Pick", tree }];
  calls.push({ release, key, command, answer: await running.submit(release, command, key) });
}

async function spoil(): Promise<void> {
  await running.submit(2, { type: "Spoil" }).catch(() => {});
}

/** The invalid result ends a combined job for good, without a split. */
async function failCombinedJob(): Promise<void> {
  let hasFailed = false;
  const worker = await connect(running.server.address, {
    jobs: {
      Weigh({ crates }) {
        hasFailed ||= crates.length > 1;
        return { count: crates.length > 1 ? 0 : 1 };
      },
    },
  });
  await until(() => hasFailed);
  await worker.$client.drain();
}

async function secondPage(): Promise<OrchardContent["page"]> {
  const client = await connect(running.server.address);
  const { next: cursor = "" } = await client.crates({ limit: 2 });
  const { rows } = await client.crates({ limit: 2, cursor });
  await client.$client.close();
  return { cursor, rows };
}

function writeJson(name: string, value: unknown): void {
  writeFileSync(join(directory, name), `${JSON.stringify(value, undefined, 2)}\n`);
}
