import { createHash, randomUUID } from "node:crypto";
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { limits, type ServerOptions } from "hawser/server";
import { expect, test } from "vitest";
import { deferred } from "../../../runtime/shared/shell/deferred.ts";
import { SnapshotFiles } from "../../../runtime/storage/engine/etcd/snapshots/snapshot-files.ts";
import { openDirectorySource } from "../../../runtime/storage/engine/inspection/index.ts";
import { copyStore } from "../../support/copy-store.ts";
import { newDirectory } from "../../support/directories.ts";
import { runHawser } from "../../support/run-hawser.ts";
import type { Build, Untyped } from "../../support/short-project.ts";
import { useLimits } from "../../support/use-limits.ts";
import { checkpointsIn } from "../ledger.ts";
import { BY_PRICE, shelfBuild, startShelf } from "../shelf.ts";
import { contentOf } from "./files.ts";

const IDS = Array.from({ length: 2_000 }, (_, position) => position + 1);

/** A text that compression leaves readable, so that a test can find it in a file. */
function labelOf(id: number): string {
  return createHash("sha512").update(String(id)).digest("base64url");
}

async function storeOf(build: Build, fill: (client: Untyped) => Promise<unknown>, options?: Partial<ServerOptions>) {
  const directory = newDirectory();
  const { server, connect } = await startShelf(build, directory, options);
  const client = await connect();
  await fill(client);
  await client.$close();
  await server.stop();
  return directory;
}

function putAll(client: Untyped, length = 0): Promise<unknown> {
  return Promise.all(IDS.map((id) => client.put({ id, price: id % 7, label: labelOf(id).padEnd(length) })));
}

function filesOf(directory: string, pattern: RegExp): readonly string[] {
  const [checkpoint = ""] = checkpointsIn(directory);
  return readdirSync(checkpoint).flatMap((name) => (pattern.test(name) ? [join(checkpoint, name)] : []));
}

/** Flips a bit in some of the places that have a label. */
function damage(paths: readonly string[], id: number, which: "first" | "last" | "all"): void {
  const text = labelOf(id).slice(20, 40);
  const path = paths.find((each) => readFileSync(each).includes(text)) ?? expect.unreachable();
  const bytes = readFileSync(path);
  do bytes[which === "last" ? bytes.lastIndexOf(text) : bytes.indexOf(text)]! ^= 1;
  while (which === "all" && bytes.includes(text));
  writeFileSync(path, bytes);
}

/** Salvages and restores a store, and checks that the service runs on it, and that each missing row was reported. */
async function salvage(build: Build, directory: string) {
  const [backup, data] = [join(newDirectory(), "backup"), newDirectory()];
  const before = contentOf(directory);
  const outcome = await runHawser(["salvage", directory, "--out", backup]);
  expect(outcome.exitCode, outcome.printed).toBe(outcome.stdout.includes("lost: ") ? 1 : 0);
  expect(contentOf(directory)).toEqual(before);
  expect(await runHawser(["restore", backup, "--data", data, "--on-disk"])).toMatchObject({ exitCode: 0 });
  const lines = (await runHawser(["rows", backup, "items"])).stdout.split("\n").slice(0, -1);
  const rows: Untyped[] = lines.map((line) => JSON.parse(line));
  expect(rows.filter(({ id, name }) => name.trim() !== labelOf(id))).toEqual([]);
  const { connect } = await startShelf(build, data);
  const client = await connect();
  expect(await client.priced({ price: 1 })).toMatchObject({ count: rows.filter(({ id }) => id % 7 === 1).length });
  const kept = new Set(rows.map(({ id }) => id));
  const ranges = [...outcome.stdout.matchAll(/between items \[(\d+)\] and items \[(\d+)\]/g)];
  const listed = IDS.filter((id) => ranges.some(([, after, before]) => Number(after) < id && id < Number(before)));
  return { ...outcome, backup, connect, missing: IDS.filter((id) => !kept.has(id)), listed };
}

test.each([
  ["blocks", 0, /sst$/, 150],
  ["long rows", 3_000, /blob$/, 3],
])("of three damaged %s, only their rows are lost, and are listed exactly", async (_, length, pattern, lostMax) => {
  const build = await shelfBuild("");
  const directory = await storeOf(build, (client) => putAll(client, length));
  for (const id of [300, 400, 1_700]) damage(filesOf(directory, pattern), id, "all");
  const { missing, listed, stdout } = await salvage(build, directory);
  expect(listed).toEqual(missing);
  expect(missing.length).toBeLessThanOrEqual(lostMax);
  expect(stdout).toContain(`lost: ${missing.length} of the rows of the table items`);
});

test("an index supplies the rows that its table has lost", async () => {
  const build = await shelfBuild(BY_PRICE);
  const directory = await storeOf(build, putAll);
  damage(filesOf(directory, /sst$/), 500, "first");
  expect(await runHawser(["rows", directory, "items"])).toMatchObject({ exitCode: 2 });
  expect(await salvage(build, directory)).toMatchObject({ exitCode: 0, missing: [] });
});

test("a row that is damaged in its index too is counted, and lies in a listed range", async () => {
  const build = await shelfBuild(BY_PRICE);
  const directory = await storeOf(build, putAll);
  damage(filesOf(directory, /sst$/), 500, "all");
  const { missing, listed, stdout } = await salvage(build, directory);
  expect(listed).toEqual(expect.arrayContaining(missing));
  expect(stdout).toContain(`lost: ${missing.length} of the rows`);
});

test("a missing file loses only its rows, and a damaged list of files gives no backup", async () => {
  const build = await shelfBuild("");
  const directory = newDirectory();
  const { server, connect } = await startShelf(build, directory);
  const client = await connect();
  for (const ids of [IDS.slice(100, 200), IDS.slice(0, 100), IDS.slice(200, 300)]) {
    await Promise.all(ids.map((id) => client.put({ id, price: id % 7, label: labelOf(id) })));
    await server.snapshot();
  }
  const out = join(newDirectory(), "backup");
  expect((await runHawser(["salvage", directory, "--out", out])).stderr).toContain("stop it first");
  await client.$close();
  await server.stop();
  rmSync(filesOf(directory, /sst$/)[0] as string);
  const { listed, backup } = await salvage(build, directory);
  expect(listed).toEqual(IDS.slice(100, 200));
  expect((await runHawser(["salvage", directory, "--out", backup])).stderr).toContain("name a new file");
  const [list = ""] = filesOf(directory, /^MANIFEST/);
  writeFileSync(list, readFileSync(list).subarray(0, -10));
  const before = contentOf(directory);
  expect(await runHawser(["salvage", directory, "--out", out])).toMatchObject({
    exitCode: 2,
    stderr: expect.stringMatching(/which files have the current rows. Nothing can be salvaged, and .* is unchanged/),
  });
  expect([existsSync(out), contentOf(directory)]).toEqual([false, before]);
});

test("RocksDB's other small files are not needed", async () => {
  const build = await shelfBuild("");
  const directory = await storeOf(build, putAll);
  const small = filesOf(directory, /^(CURRENT|OPTIONS)/);
  expect(small).toHaveLength(2);
  for (const path of small) writeFileSync(path, "damaged");
  expect(await salvage(build, directory)).toMatchObject({ exitCode: 0, missing: [] });
});

test("damage to a session of a small snapshot loses no row, and new jobs get new ids", async () => {
  const build = await shelfBuild("");
  const directory = newDirectory();
  const { server, connect } = await startShelf(build, directory);
  const client = await connect({ capabilities: { mark: labelOf(0) } });
  await putAll(client);
  await client.note({ by: "job" });
  await server.stop();
  const lastJobId = async (source: string) =>
    Number(/lastWorkId\W+(\d+)/.exec((await runHawser(["log", source, "--snapshot"])).stdout)?.[1]);
  const usedId = await lastJobId(directory);
  damage([join(directory, "data.mdb")], 0, "all");
  const { missing, stdout, backup } = await salvage(build, directory);
  expect(missing).toEqual([]);
  expect(stdout).toContain("which may include sessions, whose end no handler will see; jobs");
  expect(await lastJobId(backup)).toBeGreaterThan(usedId);
});

test("a job whose worker's session is lost runs again, and no session gets another's answers", async () => {
  const build = await shelfBuild("");
  const directory = newDirectory();
  const { server, connect } = await startShelf(build, directory);
  await connect();
  const started = deferred();
  const Work = () => new Promise(() => started.resolve());
  const worker = await connect({ capabilities: { mark: labelOf(0) }, jobs: { Work } });
  await worker.note({ by: "job" });
  await started.promise;
  // Each record gets a chunk of its own, so the damage leaves the session's answer and its job.
  const { snapshotChunkBytesMax } = limits;
  useLimits({ snapshotChunkBytesMax: 1 });
  await server.snapshot();
  Object.assign(limits, { snapshotChunkBytesMax });
  const killed = newDirectory();
  copyStore(directory, killed);
  expect((await runHawser(["log", killed, "--snapshot"])).stdout).toContain("Response");
  damage([join(killed, "data.mdb")], 0, "all");
  const { backup, connect: connectAgain } = await salvage(build, killed);
  expect((await runHawser(["log", backup])).stdout).not.toContain("Response");
  await new Promise((resolve) => connectAgain({ jobs: { Work: resolve } }));
});

test("each idempotency key is kept or named, and jobs are kept", async () => {
  const build = await shelfBuild("");
  const ids = IDS.slice(0, 300);
  const directory = await storeOf(build, (client) =>
    Promise.all(ids.map((id) => client.note({ by: "job" }, { idempotencyKey: labelOf(id) }))),
  );
  damage(filesOf(directory, /sst$/), 150, "last");
  const { stdout, backup } = await salvage(build, directory);
  const kept = (await runHawser(["log", backup])).stdout;
  expect(stdout).toContain(labelOf(150));
  expect(ids.filter((id) => stdout.includes(labelOf(id)) === kept.includes(labelOf(id)))).toEqual([]);
  expect(stdout).toContain("unfinished jobs: 300");
});

test("a state in memory loses only the rows of a damaged chunk", async () => {
  const build = await shelfBuild(BY_PRICE);
  const directory = await storeOf(build, (client) => putAll(client, 500), { stateStorage: "memory" });
  damage([join(directory, "data.mdb")], 1_000, "all");
  const { missing, listed } = await salvage(build, directory);
  expect(missing).toContain(1_000);
  expect(listed).toEqual(missing);
});

test("a member's snapshot loses only the rows of a damaged part", async () => {
  const build = await shelfBuild("");
  const source = await openDirectorySource(await storeOf(build, (client) => putAll(client, 2_000)));
  const { index, chunks } = source.snapshot ?? expect.unreachable();
  const directory = newDirectory();
  const files = await SnapshotFiles.open(directory);
  await files.write(randomUUID(), index, chunks());
  await Promise.all([files.close(), source.close()]);
  damage(Object.keys(contentOf(directory)), 1_000, "all");
  const { missing, listed, stdout } = await salvage(build, directory);
  expect(missing).toContain(1_000);
  expect(listed).toEqual(missing);
  expect(stdout).toContain("only in etcd");
});

test("the entries after the checkpoint of a killed server are reported, also if they are damaged", async () => {
  const build = await shelfBuild("");
  const [running, killed] = [newDirectory(), newDirectory()];
  const { server, connect } = await startShelf(build, running);
  const client = await connect();
  await server.snapshot();
  for (const id of [1, 2, 3]) await client.put({ id, price: id, label: labelOf(id) });
  copyStore(running, killed);
  expect((await salvage(build, killed)).stdout).toMatch(/lost: the entries \d+ to \d+/);
  damage(Object.keys(contentOf(killed)), 1, "all");
  expect((await salvage(build, killed)).stdout).toMatch(/lost: the entries from \d+ on/);
});
