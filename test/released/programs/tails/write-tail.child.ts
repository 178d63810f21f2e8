/**
 * Fills a store, records its content, and is killed:
 *
 *     write-tail.child.ts STORY killed|disk-killed|etcd|archive DIRECTORY
 *
 * A first server stores a snapshot. All that the second one does is in the tail of the log.
 * `test/released/README.md` explains how to run it.
 */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { limits } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { lmdbEngine } from "hawser/server/lmdb";
import { startEtcdCluster } from "../../../../examples/cluster/etcd-process.ts";
import { dumpEtcd } from "../etcd-dump.ts";
import { club } from "./club/club.ts";
import { gauge } from "./gauge/gauge.ts";
import { kiosk } from "./kiosk/kiosk.ts";
import { library } from "./library/library.ts";
import { failJobs, porter } from "./porter/porter.ts";
import { type Call, type Program, type Running, startProgram, type TailContent } from "./program.ts";
import { review, vault } from "./vault/vault.ts";

interface Story {
  readonly program: Program;
  readonly limits?: Partial<typeof limits>;
  beforeSnapshot(): Promise<unknown>;
  tail(): Promise<unknown>;
}

const stories: Readonly<Record<string, Story>> = {
  "library-pending": {
    program: library,
    limits: { tablesBytesMax: 20_000 },
    beforeSnapshot: fillLibrary,
    async tail() {
      await call(1, { type: "Buy", title: "Emma" });
      await call(1, { type: "Draw" });
      await call(1, { type: "Scan", reads: 33_000 });
      await call(1, { type: "CountTags" });
      for (let count = 0; count < 17; count++) await running.submit(1, { type: "Queue", text: "x".repeat(1_000) });
    },
  },
  "library-upgraded": {
    program: library,
    beforeSnapshot: fillLibrary,
    async tail() {
      for (const version of [2, 1, 2]) await changeTo(version);
      await call(2, { type: "Buy", title: "Emma" });
    },
  },
  "library-stalled": {
    program: library,
    limits: { rowsRewrittenPerEntryMax: 1 },
    beforeSnapshot: fillLibrary,
    async tail() {
      await call(1, { type: "Note", text: "stall" });
      await changeTo(2);
    },
  },
  "library-slips": {
    program: library,
    beforeSnapshot: fillLibrary,
    async tail() {
      for (const text of ["error", "filtered"]) await call(1, { type: "Note", text });
    },
  },
  "club-pending": {
    program: club,
    beforeSnapshot: () => changeTo(1).then(() => call(1, { type: "Join" })),
    tail: () => call(1, { type: "Join" }),
  },
  "gauge-nan": {
    program: gauge,
    beforeSnapshot: () => call(1, { type: "Divide", dividend: 0, divisor: 0 }),
    async tail() {
      for (const dividend of [0, 1]) await call(1, { type: "Divide", dividend, divisor: 0 });
    },
  },
  "gauge-edition-2": {
    program: gauge,
    beforeSnapshot: () => call(1, { type: "Divide", dividend: 1, divisor: 2 }),
    async tail() {
      await call(1, { type: "Divide", dividend: 1, divisor: 4 });
      // The edition has refused NaN, so a replay must refuse it too.
      await running.submit(1, { type: "Divide", dividend: 0, divisor: 0 }).catch(() => {});
      await call(1, { type: "Divide", dividend: 1, divisor: 8 });
    },
  },
  porter: {
    program: porter,
    beforeSnapshot: () => call(1, { type: "Accept", name: "trunk" }),
    async tail() {
      for (const name of ["broken", "bag"]) await call(1, { type: "Accept", name });
      await failJobs(running.server);
    },
  },
  "porter-older-formats": {
    program: porter,
    beforeSnapshot: () => call(1, { type: "Accept", name: "trunk" }),
    async tail() {
      for (const logFormat of [4, 2]) {
        // Only 0.5.0 can go back to these formats.
        await running.server.upgrade({ logFormat } as never).catch(ignorePlannedFailure);
        await call(1, { type: "Accept", name: `bag in format ${running.server.status().logFormat}` });
        await failJobs(running.server);
      }
    },
  },
  vault: {
    program: vault,
    beforeSnapshot: () => call(1, { type: "Share", name: "attic", grants: { bob: 1, ann: 2 } }),
    async tail() {
      await call(1, { type: "Share", name: "cellar", grants: { ann: 1, an2: 2 } });
      await call(1, { type: "Open", name: "attic", user: "constructor" });
      await call(1, { type: "Audit" });
      await review(running.server);
    },
  },
  "kiosk-draft": {
    program: kiosk,
    async beforeSnapshot() {
      await changeTo(1);
      await running.post("rows/put?table=sales", { id: 1, price: "1.50", remark: "tea" });
    },
    async tail() {
      await changeTo(2);
      // This client sends the removed field, and reads a placeholder in its answer.
      await call(1, { type: "Sell", euros: 2, remark: "coffee" });
      await call(2, { type: "Sell", euros: 3 });
    },
  },
};

const [name = "", kind = "", directory = ""] = process.argv.slice(2);
const story = stories[name];
if (story === undefined) throw new Error(`no story has the name ${name}`);
const cluster = kind === "etcd" ? await startEtcdCluster(1) : undefined;
const data = kind === "archive" ? mkdtempSync(join(tmpdir(), "hawser-tail-")) : directory;
const calls: Call[] = [];
mkdirSync(directory, { recursive: true });
Object.assign(limits, story.limits);

let running = await start(story.program, false);
await story.beforeSnapshot();
await running.server.snapshot();
await running[Symbol.asyncDispose]();
running = await start(story.program, true);
await story.tail();
// An idle leader writes the check of its last entry, and ships it.
await delay(2_000);

const content: TailContent = { ...(await running.look()), atUnixMs: Date.now(), calls };
writeFileSync(join(directory, "content.json"), `${JSON.stringify(content, undefined, 2)}\n`);
if (cluster !== undefined) {
  const stored = await dumpEtcd(cluster.endpoints[0] ?? "");
  writeFileSync(join(directory, "store.json"), `${JSON.stringify(stored, undefined, 2)}\n`);
  await cluster.end();
}
if (data !== directory) rmSync(data, { recursive: true });
process.kill(process.pid, "SIGKILL");

function start(program: Program, writesTail: boolean): Promise<Running> {
  const engine = cluster
    ? etcdEngine({ endpoints: cluster.endpoints, memberId: "a" })
    : lmdbEngine({ directory: data });
  // A change of the version stores a snapshot, which would replace the tail.
  if (writesTail) engine.saveSnapshot = () => Promise.reject(new Error("no snapshot today"));
  return startProgram(program, {
    engine,
    stateStorage: kind === "disk-killed" ? "disk" : "memory",
    continuousBackup: kind === "archive" && writesTail ? { to: join(directory, "archive") } : undefined,
  });
}

async function call(release: number, command: object): Promise<void> {
  const key = `call ${calls.length + 1}`;
  calls.push({ release, key, command, answer: await running.submit(release, command, key) });
}

async function fillLibrary(): Promise<void> {
  await changeTo(1);
  await running.post("rows/put?table=shelves", { id: 1, label: "novels" }, { id: 2, label: "poems" });
  await running.post("rows/put?table=fines", { id: 1, euros: 1.5 });
  await call(1, { type: "Buy", title: "Persuasion" });
}

/** Returns when the migration has ended or stalled. */
async function changeTo(version: number): Promise<void> {
  await running.server.upgrade({ version, acceptLoss: true }).catch(ignorePlannedFailure);
}

function ignorePlannedFailure(error: Error): void {
  if (!/the migration stalls|no snapshot today/.test(error.message)) throw error;
}
