import { randomUUID } from "node:crypto";
import { cpSync, existsSync, mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { connect } from "hawser/client";
import { startService } from "hawser/run";
import { beforeEach, expect, test } from "vitest";
import { encodeLogMessage } from "../../generated/log/codec.ts";
import { Archive } from "../../runtime/operations/archive/archive.ts";
import { planRestore } from "../../runtime/operations/archive/history/restore-plan.ts";
import { chainOf, type LogFile, logPath } from "../../runtime/operations/archive/names.ts";
import { treeOf } from "../../runtime/operations/archive/read-tree.ts";
import { WriteAheadContent } from "../../runtime/storage/engine/lmdb/write-ahead-content.ts";
import { cleanup } from "../support/admin-stage.ts";
import { freePort } from "../support/child-server.ts";
import { copyStore } from "../support/copy-store.ts";
import { desk } from "../support/desk.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { order } from "../support/operator-stage.ts";
import { describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { ServiceProcess } from "../support/running-service.ts";
import { until } from "../support/until.ts";
import { at, files, freshStage, restore, saying, start } from "./stage.ts";

beforeEach(freshStage);

/** Starts a server, adds a job, and stops. */
async function addJob(data: string, more = {}) {
  const { client, stop } = await start(data, { continuousBackup: undefined, ...more });
  const { id, workId } = await order(client, "work");
  await stop();
  return { id, workId };
}

const copy = (from: string, to: string) => cpSync(at(from), at(to), { recursive: true, preserveTimestamps: true });

test.each([
  ["in a new place", () => copy("copy", "data.new"), "data.new"],
  ["in the place of the original", () => [rmSync(at("data"), { recursive: true }), copy("copy", "data")], "data"],
  ["written over the original", () => copy("copy", "data"), "data"],
])("a copied directory %s gives no id of its original", async (_, putBack, data) => {
  // Format 5 of the log counts the ids of this state machine.
  for (const logFormatMax of [5, 6]) {
    for (const name of ["data", "copy", "data.new"]) rmSync(at(name), { recursive: true, force: true });
    await addJob("data", { logFormatMax });
    copy("data", "copy");
    const lost = await addJob("data", { logFormatMax });
    putBack();
    const first = await addJob(data, { logFormatMax });
    expect(first.id).toBeGreaterThan(lost.id);
    expect(first.workId).toBeGreaterThan(lost.workId);
    expect((await addJob(data, { logFormatMax })).workId).toBeGreaterThan(first.workId);
  }
});

test.each([true, false])(
  "a copy of the same run repeats no id over a killed server (put back: %s)",
  async (isPutBack) => {
    const server = new ServiceProcess([...sourceFlags, join(import.meta.dirname, "server.child.ts")], {
      DATA: at("data"),
    });
    const client = await connect({ members: { a: (await server.serving()).address } });
    await order(client, "work");
    await server.freeze();
    copyStore(at("data"), at("copy"));
    server.signal("SIGCONT");
    // These commands fill the first write-ahead file, so that the server removes it.
    while (readdirSync(at("copy")).every((name) => existsSync(at(`data/${name}`))))
      await order(client, "a".repeat(50_000));
    const lost = await order(client, "work");
    await client.close();
    await server.end("SIGKILL");
    if (isPutBack) copy("copy", "data");
    const first = await addJob("data");
    expect(first.workId).toBeGreaterThan(lost.workId);
    const next = await addJob("data");
    expect(next.workId).toBeGreaterThan(first.workId);
  },
);

test.each([
  ["cannot be read", (path: string) => symlinkSync(path, path)],
  ["is a directory", (path: string) => mkdirSync(path)],
  ["is incomplete", (path: string) => writeFileSync(path, Buffer.alloc(4096))],
])("a leftover write-ahead file that %s does not stop a start", async (_, create) => {
  const { workId } = await addJob("data");
  create(at(`data/${WriteAheadContent.newId()}.ahead`));
  const first = await addJob("data");
  expect(first.workId).toBeGreaterThan(workId);
  const next = await addJob("data");
  expect(next.workId).toBeGreaterThan(first.workId);
});

test("the backup of a directory that was moved to another disk goes on, and its restore skips the ids too", async () => {
  const before = await start("data");
  await before.ship("a");
  await before.stop();
  copy("data", "moved");
  const after = await start("moved");
  const { workId } = await after.ship("work");
  await after.stop();
  expect(await restore(at("archive"), "--verify")).toEqual(saying(0, "The archive is intact"));
  await restore(at("archive"), "--data", at("restored"));
  expect((await addJob("restored")).workId).toBeGreaterThan(workId);
});

describeWithEtcd("on etcd", () => {
  test("a restored backup does not make the time before its start look idle", async () => {
    const [original = "", copied = ""] = [...(await startEtcd(1)).endpoints, ...(await startEtcd(1)).endpoints];
    const address = `tcp://127.0.0.1:${await freePort()}`;
    const snapshots = () => files().filter((path) => path.includes("/snapshot-")).length;
    const serveOnce = async (etcd: string, backupTakeOver?: string) => {
      const before = snapshots();
      const member = { etcd, member: "a", members: `a=${address}`, address, adminAddress: "off" };
      const settings = { ...member, logLevel: "error", backupTo: at("archive"), backupTakeOver } as const;
      const started = await startService({ stateMachine: desk({ version: 1 }), settings });
      cleanup(() => started.stop());
      const client = await connect({ members: { a: address } });
      await order(client, "a");
      await until(() => snapshots() > before);
      await client.close();
      await writeFile(at("file"), started.server.backup());
      await started.stop();
    };
    await serveOnce(original);
    expect(await restore(at("file"), "--etcd", copied)).toMatchObject({ code: 0 });
    // The original may have served at this time. The name of a chain has whole seconds.
    const time = new Date();
    await until(() => Date.now() > time.getTime() + 1_000);
    const { message } = await serveOnce(copied).catch((error) => error);
    await serveOnce(copied, /start once with BACKUP_TAKE_OVER=([\w-]+)/.exec(message)?.[1]);
    expect(await restore(at("archive"), "--check", "--at", time.toJSON())).toEqual(saying(2, "may lack changes"));
  });
});

test.each([
  { type: "SkipUsedIds", idGap: 1 },
  { type: "Version", version: 2 },
] as const)(
  "in a chain without an origin, two leaders die after a roll call, and the third writes %j",
  async (record) => {
    const archive = new Archive(at("archive"), undefined);
    const chain = chainOf(2, 9_000, randomUUID(), "second");
    mkdirSync(at(`archive/${chain.name}`), { recursive: true });
    const logs: LogFile[] = [];
    for (const one of [{ type: "RollCall" }, { type: "RollCall" }, record] as const) {
      const [index, atUnixMs] = [logs.length + 2, 9_000];
      const first = { firstIndex: index, firstAtUnixMs: atUnixMs, epochBefore: index - 1 };
      const log = { chain, index, epoch: index, atUnixMs, ...first };
      const service = [{ type: "Limits", values: {} }, one] as const;
      const entry = encodeLogMessage({ type: "LogEntry", proposedAt: atUnixMs, records: [], service }, 3);
      await archive.write(logPath(log), { type: "Entries", payloads: [entry] });
      logs.push(log);
    }
    const snapshot = {
      chain: chainOf(1, 0, chain.storeId, "first"),
      index: 1,
      epoch: 1,
      atUnixMs: 1_000,
      attempt: 1,
      partCount: 1,
    };
    const listed = [
      { chain, snapshot: undefined, logs, origin: undefined },
      { chain: snapshot.chain, snapshot, logs: [], origin: undefined },
    ];
    const tree = await treeOf(archive, listed);
    const plan = () => planRestore(tree, { atUnixMs: 5_000 });
    if (record.type === "SkipUsedIds") expect(plan).toThrow("may lack changes");
    else expect(plan()).toMatchObject({ snapshot, logs: [] });
  },
);
