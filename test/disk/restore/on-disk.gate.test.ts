import { createReadStream, readdirSync, renameSync, statSync } from "node:fs";
import { join } from "node:path";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, test } from "vitest";
import { fillFromBackup } from "../../../runtime/operations/backup/restore.ts";
import { findCheckpoints } from "../../../runtime/storage/state/files/checkpoint-files.ts";
import { tableStorageOf } from "../../../runtime/storage/state/stored-state.ts";
import { newDirectory } from "../../support/directories.ts";
import { club, startMigratingClub } from "../../support/migrating-club.ts";
import { runHawser } from "../../support/run-hawser.ts";
import { Project } from "../../support/short-project.ts";
import { checkpointsIn, startLedger } from "../ledger.ts";
import { BY_PRICE, filledShelf, ROWS_PER_PRICE, shelfHandlers, shelfSchema, startShelf } from "../shelf.ts";
import { backupFileOf } from "./files.ts";
import { killRestore } from "./killed-restore.ts";

const MEMO = "rent ".repeat(300);

async function savedLedger() {
  const directory = newDirectory();
  const running = await startLedger(directory);
  await running.add(2_000, "first", MEMO);
  const backup = await backupFileOf(running.server);
  await running.stop();
  return { directory, backup };
}

async function expectLedger(directory: string): Promise<void> {
  const { add, count, reports, stop } = await startLedger(directory);
  expect(await count()).toBe(2_000);
  expect(await add(2_000, "first", MEMO)).toBe(2_000);
  expect(await add(1)).toBe(2_001);
  expect(reports.filter(({ type }) => type === "indexBuilt")).toEqual([]);
  await stop();
}

test("a backup becomes a checkpoint with the sums and signatures of the original, and the log gets no rows", async () => {
  const { directory, backup } = await savedLedger();
  const data = newDirectory();
  expect(await runHawser(["restore", backup, "--data", data, "--on-disk"])).toMatchObject({ exitCode: 0 });
  const summaryIn = async (path: string) => {
    const { storeId, state } = (await findCheckpoints(join(path, "state")))[0]?.manifest ?? expect.unreachable();
    return { storeId, tables: state.tables, keyBytes: state.keys.bytes };
  };
  expect(await summaryIn(data)).toEqual(await summaryIn(directory));
  expect(statSync(join(data, "data.mdb")).size).toBeLessThan(statSync(backup).size / 4);

  const withoutLog = newDirectory();
  renameSync(join(data, "state"), join(withoutLog, "state"));
  expect((await runHawser(["restore", backup, "--data", withoutLog, "--on-disk"])).stderr).toContain("it has rows");
  renameSync(join(withoutLog, "state"), join(data, "state"));
  await expectLedger(data);
});

test("a killed restore has no effect before its commit, and all of it afterwards", async () => {
  const { backup } = await savedLedger();
  const data = newDirectory();
  const args = [backup, "--data", data, "--on-disk"];
  await killRestore("before", args);
  expect(checkpointsIn(data)).toHaveLength(1);
  await expect(startLedger(data)).rejects.toMatchObject({ code: "ERR_RESTORE_UNFINISHED" });
  await killRestore("after", args);
  expect((await runHawser(["restore", ...args])).stderr).toContain("the store is not empty");
  expect(readdirSync(join(data, "state"))).toHaveLength(1);
  await expectLedger(data);
});

test("a later release with another index starts a restored store, and can roll it back", async () => {
  const project = await Project.released(shelfSchema("byPrice: name"));
  const first = await project.build();
  const backup = await backupFileOf((await startShelf(first, await filledShelf(first))).server);
  const data = newDirectory();
  expect(await runHawser(["restore", backup, "--data", data, "--on-disk"])).toMatchObject({ exitCode: 0 });
  await project.edit("byPrice: name", BY_PRICE, "id: id, euros", "id: id, about: string?, euros").release();
  const second = await project.build();
  const { server, connect } = await startShelf(second, data, {
    stateMachine: second.service(shelfHandlers, { upgrade: "manual" }),
  });
  const client = await connect();
  for (const version of [2, 1]) {
    await server.upgrade({ version });
    expect(await client.priced({ price: 1 })).toMatchObject({ count: ROWS_PER_PRICE });
  }
});

test("an index on a converted field is right, whether the command or the service has loaded the rows", async () => {
  const project = await Project.released(shelfSchema(BY_PRICE));
  const directory = await filledShelf(await project.build());
  await project
    .edit("euros: int", "cents: { type: int, from: euros, via: toCents }", BY_PRICE, "byPrice: cents")
    .release();
  const build = await project.build();
  const toCents = { up: (euros: number) => euros * 100, down: (cents: number) => cents / 100 };
  const newService = () => build.service({ ...shelfHandlers, conversions: { toCents } }, { upgrade: "manual" });
  const backup = await backupFileOf((await startShelf(build, directory, { stateMachine: newService() })).server);
  const [byCommand, byService] = [newDirectory(), newDirectory()];
  expect(await runHawser(["restore", backup, "--data", byCommand, "--on-disk"])).toMatchObject({ exitCode: 0 });
  const loadTables = tableStorageOf(newService())?.loadTables;
  await fillFromBackup(lmdbEngine({ directory: byService }), createReadStream(backup), "restore", loadTables);
  for (const data of [byCommand, byService]) {
    expect(checkpointsIn(data)).toHaveLength(1);
    const client = await (await startShelf(build, data, { stateMachine: newService() })).connect();
    await expect.poll(() => client.priced({ price: 100 })).toMatchObject({ count: ROWS_PER_PRICE });
  }
});

test("a migration goes on after a restore and a salvage", async () => {
  const migrating = await startMigratingClub();
  await migrating.stall();
  const [first, salvaged, second] = [newDirectory(), join(newDirectory(), "backup"), newDirectory()];
  for (const args of [
    ["restore", await backupFileOf(migrating.server), "--data", first, "--on-disk"],
    ["salvage", first, "--out", salvaged],
    ["restore", salvaged, "--data", second, "--on-disk"],
  ])
    expect(await runHawser(args)).toMatchObject({ exitCode: 0 });
  const { server } = await startLedger(second, { stateMachine: club() });
  await expect.poll(() => [...(server.inspect()?.rows("people") ?? [])]).toHaveLength(3);
});

test("--on-disk is refused where no files can be written", async () => {
  const outcome = await runHawser(["restore", "backup", "--check", "--on-disk"]);
  expect(outcome).toMatchObject({ exitCode: 2, stderr: expect.stringContaining("--on-disk needs --data") });
});
