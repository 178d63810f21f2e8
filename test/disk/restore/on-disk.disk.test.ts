import { readdirSync, renameSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { findCheckpoints } from "../../../runtime/state/files/checkpoint-files.ts";
import { runHawser } from "../../support/run-hawser.ts";
import { Project } from "../../support/short-project.ts";
import { checkpointsIn, newDirectory, startLedger } from "../ledger.ts";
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

test("--on-disk is refused where no files can be written", async () => {
  const outcome = await runHawser(["restore", "backup", "--check", "--on-disk"]);
  expect(outcome).toMatchObject({ exitCode: 2, stderr: expect.stringContaining("--on-disk needs --data") });
});
