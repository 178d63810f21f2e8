/** `npm run bench -- snapshots` measures a cluster whose members keep long snapshots on their own disks. See bench/README.md. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Application, type ConsensusEngine, limits } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { startEtcdCluster } from "../examples/cluster/etcd-process.ts";
import { readOptions } from "./options.ts";
import { report } from "./report.ts";
import type { StepMeasurements } from "./show/snapshots.ts";

/** Reads every chunk and keeps none. */
const reader: Application = {
  onEntry() {},
  onLeadership() {},
  async onSnapshot(snapshot) {
    for await (const _ of snapshot.chunks);
  },
  onFatal(error) {
    throw error;
  },
};

const options = readOptions({ mebibytes: "another length of the state than 1024" });
const mebibytes = Number(options.mebibytes ?? (options.quick ? 20 : 1_024));
/** Longer than the leader takes to delete entries. */
const SETTLED_MS = 1_000;
const directory = mkdtempSync(join(tmpdir(), "hawser-bench-"));
// Otherwise the leader waits for seconds before it deletes the entries that the first snapshots contain.
Object.assign(limits, { etcdCutIntervalMs: 100 });
const etcd = await startEtcdCluster(1);
const engines: ConsensusEngine[] = [];
try {
  const [first, second] = [await startMember("a"), await startMember("b")];
  await save([first, second], 0);
  const store = await measured(() => save([first], mebibytes));
  await save([second], mebibytes);
  // The leader deletes the first entry, so that a new member needs a snapshot.
  await new Promise((resolve) => setTimeout(resolve, SETTLED_MS));
  const fetch = await measured(() => startMember("c"));
  await second.stop();
  report("snapshots", { mebibytes, store, fetch, restart: await measured(() => startMember("b")) });
} finally {
  for (const engine of engines) await engine.stop();
  await etcd.end();
  rmSync(directory, { recursive: true });
}

async function startMember(memberId: string): Promise<ConsensusEngine> {
  const snapshots = { directory: join(directory, memberId), address: "http://127.0.0.1:0", inEtcd: false };
  const engine = etcdEngine({ endpoints: etcd.endpoints, memberId, snapshots });
  engines.push(engine);
  await engine.start(reader);
  return engine;
}

/** Lets members save the state after a new entry. A snapshot counts when another entry follows it. */
async function save(members: readonly ConsensusEngine[], length: number): Promise<void> {
  const index = await propose();
  for (const member of members) {
    while ((member.committedIndex ?? 0) < index) await new Promise((resolve) => setTimeout(resolve, 1));
    await member.saveSnapshot(index, chunks(length));
  }
  await propose();
}

async function propose(): Promise<number> {
  for (;;) {
    const leader = engines.find(({ leadership }) => leadership.role === "leader");
    if (leader !== undefined) return (await leader.propose(new Uint8Array(64))).index;
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
}

async function* chunks(length: number): AsyncGenerator<Uint8Array> {
  for (let number = 0; number < 4 * length; number++) yield new Uint8Array(256 * 1024).fill(number);
}

/** Measures an operation on the whole state, and the longest time for which it kept the event loop busy. */
async function measured(run: () => Promise<unknown>): Promise<StepMeasurements> {
  let worstMs = 0;
  let residentBytes = 0;
  let lastMs = performance.now();
  const timer = setInterval(() => {
    const nowMs = performance.now();
    worstMs = Math.max(worstMs, nowMs - lastMs);
    residentBytes = Math.max(residentBytes, process.memoryUsage.rss());
    lastMs = nowMs;
  }, 1);
  const beganMs = performance.now();
  await run();
  const seconds = (performance.now() - beganMs) / 1e3;
  clearInterval(timer);
  return { seconds, pauseMs: worstMs, residentBytes };
}
