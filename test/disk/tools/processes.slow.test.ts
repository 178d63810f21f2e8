/** The tools as processes: with a heap that is smaller than the state, without the binding, and killed. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, statSync, watch } from "node:fs";
import { join } from "node:path";
import { etcdEngine } from "hawser/server/etcd";
import { expect, onTestFinished, test } from "vitest";
import { freePort } from "../../support/child-server.ts";
import { DevProject } from "../../support/dev-project.ts";
import { newDirectory } from "../../support/directories.ts";
import { HeldBuild } from "../../support/held-build.ts";
import { sourceFlags, withBindingOf } from "../../support/node-flags.ts";
import { operatorToken } from "../../support/operator-stage.ts";
import { describeWithEtcd, newPrefix, startEtcd } from "../../support/real-etcd.ts";
import { runHawser } from "../../support/run-hawser.ts";
import { Project } from "../../support/short-project.ts";
import { eventually, until } from "../../support/until.ts";
import {
  BY_PRICE,
  filledShelf,
  ROW_COUNT,
  ROWS_PER_PRICE,
  shelfBuild,
  shelfHandlers,
  shelfSchema,
  startShelf,
  storesIn,
} from "../shelf.ts";

const HEAP_MIB = 112;
const CLI = join(import.meta.dirname, "../../../cli/main.ts");
const PROGRAM = join(import.meta.dirname, "shelf.child.ts");

function start(args: readonly string[], variables: object = {}) {
  const env = { ...process.env, HAWSER_OPERATOR_TOKEN: operatorToken, ...variables };
  const child = spawn(process.execPath, [...sourceFlags, `--max-old-space-size=${HEAP_MIB}`, ...args], { env });
  onTestFinished(() => void child.kill("SIGKILL"));
  const output = { lineCount: 0, tail: "" };
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding("utf8").on("data", (text: string) => {
      if (stream === child.stdout) output.lineCount += text.split("\n").length - 1;
      output.tail = (output.tail + text).slice(-2_000);
    });
  return { child, output, ended: once(child, "close").then(([code]) => ({ code, ...output })) };
}

async function succeeds(args: readonly string[], variables?: object) {
  const outcome = await start(args, variables).ended;
  expect(outcome.code, outcome.tail).toBe(0);
  return outcome;
}

async function serve(variables: object) {
  const address = `tcp://127.0.0.1:${await freePort()}`;
  const url = `http://127.0.0.1:${await freePort()}`;
  const { child, output, ended } = start([PROGRAM], {
    ADDRESS: address,
    ADMIN_ADDRESS: url,
    HTTP_ADDRESS: "http://127.0.0.1:0",
    ...variables,
  });
  const isReady = () =>
    fetch(`${url}/readyz`).then(
      ({ ok }) => ok || output.tail,
      () => output.tail,
    );
  await expect.poll(isReady, { timeout: 60_000 }).toBe(true);
  const stop = async () => {
    child.kill("SIGTERM");
    expect(await ended).toMatchObject({ code: 0 });
  };
  return { address, url, stop };
}

test("every tool takes a state that is larger than its heap", { timeout: 400_000 }, async () => {
  const rowCount = 16_000;
  const project = await Project.released(shelfSchema(BY_PRICE));
  const build = await project.build();
  const folder = newDirectory();
  const data = join(folder, "data");
  const backup = join(folder, "backup");
  const archive = join(folder, "archive");
  const settings = {
    SHELF_BUILD: build.folder,
    STATE_STORAGE: "disk",
    DATA: data,
    BACKUP_TO: archive,
    BACKUP_OWNER: "shelf",
  };
  const expectRows = async (source: string, variables?: object) =>
    expect((await succeeds([CLI, "rows", source, "items.byPrice"], variables)).lineCount).toBe(rowCount);
  const filling = await startShelf(build, data);
  const client = await filling.connect();
  for (let first = 1; first <= rowCount; first += 100)
    await client.fill({ first, count: 100, name: "x".repeat(8_000) });
  await client.$close();
  await filling.server.stop();

  const running = await serve(settings);
  await succeeds([CLI, "backup", running.url, "--out", backup]);
  expect(statSync(backup).size).toBeGreaterThan(HEAP_MIB * 2 ** 20);
  await eventually(async () => expect((await runHawser(["restore", archive, "--check"])).exitCode).toBe(0));
  expect((await succeeds([CLI, "status", running.url])).tail).toMatch(/on disk, [\d.]+ MiB in .*state/);
  await expectRows(running.url);
  await expectRows(data);
  await running.stop();
  const temporary = newDirectory();
  await expectRows(backup, { TMPDIR: temporary });
  expect(readdirSync(temporary)).toEqual([]);
  expect((await succeeds([CLI, "log", data, "--snapshot"])).lineCount).toBeGreaterThan(rowCount);
  await succeeds([CLI, "recover", project.schema, backup]);
  await succeeds([CLI, "compact", data, "--find", "in no row"]);
  await succeeds([CLI, "restore", archive, "--verify"]);
  await succeeds([PROGRAM, "--replay-archive"], settings);
  await project.edit("name: string", 'name: string, tag: { type: string, fallback: "new" }').release();
  const nextRelease = { ...settings, SHELF_BUILD: await project.generate() };
  const tried = await succeeds([PROGRAM, "--try-upgrade", backup], { ...nextRelease, LOG_LEVEL: "error" });
  expect(tried.tail).toContain(`items: ${rowCount} rows before, ${rowCount} after; ${rowCount} changed`);

  const restored = join(folder, "restored");
  await succeeds([CLI, "restore", backup, "--data", restored]);
  for (const own of [
    { DATA: restored, BACKUP_TO: undefined },
    { DATA: join(folder, "lost"), AUTO_RESTORE: "true" },
  ]) {
    await (await serve({ ...settings, ...own })).stop();
    await expectRows(own.DATA);
  }
});

test("without the binding, a tool that needs rows says what to install, and the others work", async () => {
  const project = await Project.released(shelfSchema(BY_PRICE));
  const directory = await filledShelf(await project.build());
  const without = withBindingOf(newDirectory());
  for (const args of [["rows"], ["jobs"], ["log", "--snapshot"], ["compact"]])
    expect(await start([CLI, ...args, directory], without).ended).toEqual({
      code: 2,
      lineCount: 0,
      tail: expect.stringContaining("npm install"),
    });
  await succeeds([CLI, "log", directory], without);
  await succeeds([CLI, "recover", project.schema, directory], without);
});

test("--roll-back leaves a store for the former code", async () => {
  const project = await Project.released(shelfSchema(BY_PRICE));
  const first = await project.build();
  const directory = await filledShelf(first);
  await project.edit("euros: int", "euros: int, about: string?", BY_PRICE, "byName: name").release();
  const settings = { SHELF_BUILD: (await project.build()).folder, STATE_STORAGE: "disk", DATA: directory };
  await (await serve(settings)).stop();
  await succeeds([PROGRAM, "--roll-back"], settings);
  const client = await (await startShelf(first, directory)).connect();
  expect(await client.priced({ price: 1 })).toMatchObject({ count: ROWS_PER_PRICE });
});

test("hawser dev carries the rows to another schema", async () => {
  const project = await DevProject.create();
  const row = { item: "plums", count: 7 };
  project.save("seed/shelves.jsonl", JSON.stringify(row));
  const dev = project.dev(["--seed", "seed"], { STATE_STORAGE: "disk" });
  await dev.prints("Ready in");
  project.edit("schema.yaml", "row: Shelf, fields: {", "row: Shelf, fields: { aisle: string?,");
  await dev.prints("Ready in");
  const endpoint = [project.settings.ADMIN_ADDRESS, "--token-file", project.path(".hawser/operator-token")];
  expect(JSON.parse((await runHawser(["rows", ...endpoint, "shelves"])).stdout)).toEqual(row);
  expect((await runHawser(["status", ...endpoint])).stdout).toContain("on disk");
});

test("compact survives a kill at each change of the state's folder, and keeps an unfinished index", async () => {
  const directory = await filledShelf(await shelfBuild("byName: name"));
  const build = await shelfBuild(BY_PRICE);
  const building = await startShelf(build, directory, new HeldBuild(build.service(shelfHandlers)).options);
  // The build has stopped at this row.
  await (await building.connect()).remove({ id: 128 });
  await building.server.stop();
  expect((await runHawser(["rows", directory, "items.byPrice"])).stderr).toContain("is being built");
  const before = await runHawser(["rows", directory, "items"]);

  for (let changes = 1, code = null; code === null; changes++) {
    const { child, ended } = start([CLI, "compact", directory]);
    let left = changes;
    const watcher = watch(join(directory, "state"), () => --left === 0 && child.kill("SIGKILL"));
    ({ code } = await ended);
    watcher.close();
    expect(await runHawser(["rows", directory, "items"])).toEqual(before);
    expect(await runHawser(["compact", directory])).toMatchObject({ exitCode: 0 });
    expect(storesIn(directory)).toHaveLength(1);
  }
  const client = await (await startShelf(build, directory)).connect();
  for (const price of [1, 2, 3]) expect((await client.priced({ price })).count).toBe(price === 128 % 7 ? 99 : 100);
});

describeWithEtcd("a member of a cluster", () => {
  test("is compacted with etcd's help, and starts from the new files", async () => {
    const { endpoints } = await startEtcd(1);
    const prefix = newPrefix();
    const build = await shelfBuild(BY_PRICE);
    const directory = newDirectory();
    const snapshots = { directory, address: `http://127.0.0.1:${await freePort()}`, inEtcd: false };
    const run = async (command: object) => {
      const { server, connect } = await startShelf(build, directory, {
        engine: etcdEngine({ endpoints, prefix, memberId: "a", snapshots }),
      });
      await until(() => server.leadership.role === "leader");
      const client = await connect();
      await client.$client.submit(command);
      const { count } = await client.priced({ price: 0 });
      await client.$close();
      await server.stop();
      return count;
    };
    await run({ type: "Fill", first: 1, count: ROW_COUNT, name: "item " });
    await run({ type: "Remove", id: 700 });
    const compact = ["compact", directory, "--find", "item 700"];
    expect(await runHawser(compact)).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining("which was not rewritten"),
    });
    const withEtcd = [...compact, "--member", "a", "--etcd", endpoints.join(), "--prefix", prefix];
    // The second run finds the file that the first has promised.
    for (let round = 0; round < 2; round++)
      expect(await runHawser(withEtcd)).toMatchObject({ exitCode: 0, stderr: "" });
    expect(storesIn(directory)).toHaveLength(1);
    expect(await run({ type: "Remove", id: 7 })).toBe(ROWS_PER_PRICE - 2);
  });
});
