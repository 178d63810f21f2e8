/** Restores onto a volume of the size that the state came from, which cannot hold its backup. */
import { execFileSync, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { cpSync, existsSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, onTestFinished, type TestContext, test } from "vitest";
import { freePort } from "../../support/child-server.ts";
import { newDirectory } from "../../support/directories.ts";
import { sourceFlags } from "../../support/node-flags.ts";
import { describeWithEtcd, newPrefix, startEtcd } from "../../support/real-etcd.ts";
import { runHawser } from "../../support/run-hawser.ts";
import type { Build } from "../../support/short-project.ts";
import { stallSnapshotUploads } from "../../support/stalled-uploads.ts";
import { eventually, until } from "../../support/until.ts";
import { BY_PRICE, shelfBuild, startShelf } from "../shelf.ts";
import { backupFileOf } from "./files.ts";
import { killRestore } from "./killed-restore.ts";

const MiB = 2 ** 20;
const VOLUME_BYTES = 160 * MiB;
const ROW_COUNT = 21_000;
const OWNER = "shelf";

function smallVolume(context: TestContext): string {
  const volume = newDirectory();
  try {
    execFileSync("mount", ["-t", "tmpfs", "-o", `size=${VOLUME_BYTES}`, "tmpfs", volume], { stdio: "pipe" });
  } catch (error) {
    context.skip(`no small disk can be mounted: ${error}`);
  }
  onTestFinished(() => void execFileSync("umount", ["--lazy", volume]));
  return volume;
}

/** Fills a service on the volume, saves it as a file and as an archive, and empties the volume. */
async function lostShelf(context: TestContext) {
  const build = await shelfBuild(BY_PRICE);
  const data = join(smallVolume(context), "data");
  const archive = join(newDirectory(), "archive");
  const filling = await startShelf(build, data);
  const client = await filling.connect();
  for (let first = 1; first <= ROW_COUNT; first += 100) {
    const name = randomBytes(300).toString("base64").padEnd(8_100);
    // The limit of the tables follows the disk in steps.
    await eventually(() => client.fill({ first, count: 100, name }));
  }
  await client.$close();
  await filling.server.stop();
  const { server } = await startShelf(build, data, { continuousBackup: { to: archive, owner: OWNER } });
  const backup = await backupFileOf(server);
  expect(statSync(backup).size).toBeGreaterThan(VOLUME_BYTES);
  await eventually(async () => expect((await runHawser(["restore", archive, "--check"])).exitCode).toBe(0));
  await server.stop();
  rmSync(data, { recursive: true });
  return { build, data, archive, backup };
}

async function startProgram(build: Build, settings: (address: string) => object) {
  const address = `tcp://127.0.0.1:${await freePort()}`;
  const anyPort = "http://127.0.0.1:0";
  const common = { ADDRESS: address, ADMIN_ADDRESS: anyPort, HTTP_ADDRESS: anyPort, STATE_STORAGE: "disk" };
  const env = { ...process.env, ...common, SHELF_BUILD: build.folder, ...settings(address) };
  const child = spawn(process.execPath, [...sourceFlags, join(import.meta.dirname, "../tools/shelf.child.ts")], {
    env,
  });
  const closed = once(child, "close");
  const kill = async () => {
    child.kill("SIGKILL");
    await closed;
  };
  onTestFinished(kill);
  let printed = "";
  for (const stream of [child.stdout, child.stderr])
    stream.on("data", (text) => {
      printed += text;
    });
  const expectRows = async () => {
    await until(() => printed.includes("the server serves") || child.exitCode !== null);
    expect(printed).toContain("the server serves");
    expect(printed).not.toContain("stateMoves");
    const client = await build.connect(address);
    await client.fill({ first: ROW_COUNT + 1, count: 7, name: "new" });
    expect(await client.priced({ price: 1 })).toMatchObject({ count: ROW_COUNT / 7 + 1 });
    await client.$close();
    await kill();
  };
  return { kill, expectRows };
}

function isWritingRows(directory: string): boolean {
  const state = join(directory, "state");
  return existsSync(state) && readdirSync(state).some((name) => name.startsWith("work-"));
}

function isUploadingSnapshot(archive: string): boolean {
  const names = readdirSync(archive, { recursive: true }).map((path) => basename(String(path)));
  return names.filter((name) => name === "origin").length > names.filter((name) => name.startsWith("snapshot-")).length;
}

test("one machine restores from a file, from the archive and by itself", async (context) => {
  const { build, data, archive, backup } = await lostShelf(context);
  const filler = `${data}.filler`;
  writeFileSync(filler, Buffer.alloc(VOLUME_BYTES - 20 * MiB));
  expect(await runHawser(["restore", backup, "--data", data, "--on-disk"])).toMatchObject({
    exitCode: 2,
    stderr: expect.stringMatching(/disk is full/),
  });
  rmSync(filler);
  for (const source of [backup, archive]) {
    const outcome = await runHawser(["restore", source, "--data", data, "--on-disk"]);
    expect(outcome.exitCode, outcome.printed).toBe(0);
    await (await startProgram(build, () => ({ DATA: data }))).expectRows();
    rmSync(data, { recursive: true });
  }
  const settings = () => ({ DATA: data, BACKUP_TO: archive, BACKUP_OWNER: OWNER, AUTO_RESTORE: "1", MUST_EXIST: "1" });
  const killed = await startProgram(build, settings);
  await until(() => isWritingRows(data));
  await killed.kill();
  await (await startProgram(build, settings)).expectRows();
});

test("the entries after the archive's snapshot fit the volume too", async (context) => {
  const { build, data, backup } = await lostShelf(context);
  await runHawser(["restore", backup, "--data", data, "--on-disk"]);
  const [archive, atLoss] = [newDirectory(), newDirectory()];
  const { server, connect } = await startShelf(build, data, { continuousBackup: { to: archive, owner: OWNER } });
  const client = await connect();
  // These entries are shorter than the snapshot, but longer than the free space.
  for (let mebibytes = 0; mebibytes < 140; mebibytes += 4) {
    for (let count = 0; count < 16; count++)
      await eventually(() => client.put({ id: 2, price: 2, label: `${count}`.padEnd(MiB / 4) }));
    await until(() => server.status().continuousBackup?.ageMs === 0);
    // A writer that outruns the uploads leaves a log that does not fit.
    await until(() => !isUploadingSnapshot(archive));
  }
  await eventually(() => cpSync(archive, atLoss, { recursive: true }));
  await client.$close();
  await server.stop();
  rmSync(data, { recursive: true });
  await (
    await startProgram(build, () => ({ DATA: data, BACKUP_TO: atLoss, BACKUP_OWNER: OWNER, AUTO_RESTORE: "1" }))
  ).expectRows();
});

test.for([
  ["alone", 180, []],
  ["beside the reserve", 108, ["data"]],
] as const)(
  "a log that does not fit %s is refused, and the space that the error names is enough",
  async ([, logMiB, left], context) => {
    const volume = smallVolume(context);
    const [build, data] = [await shelfBuild(""), join(volume, "data")];
    const [archive, atLoss] = [newDirectory(), newDirectory()];
    const { server, connect } = await startShelf(build, data, { continuousBackup: { to: archive } });
    const client = await connect();
    await until(() => server.status().continuousBackup?.ageMs === 0);
    const failUploads = stallSnapshotUploads();
    const filesIn = (directory: string) => readdirSync(directory, { recursive: true, encoding: "utf8" });
    for (let mebibytes = 0; mebibytes < logMiB; mebibytes += 12) {
      for (let count = 0; count < 48; count++)
        await eventually(() => client.fill({ first: 1, count: 1, name: "x".repeat(MiB / 4) }));
      await until(() => filesIn(archive).some((name) => new RegExp(`log-\\d+-${server.appliedIndex}-`).test(name)));
    }
    await eventually(() => cpSync(archive, atLoss, { recursive: true }));
    failUploads();
    await client.$close();
    await server.stop();
    rmSync(data, { recursive: true });

    const restore = () => runHawser(["restore", atLoss, "--data", data, "--on-disk"]);
    const [before, refusal] = [filesIn(atLoss), await restore()];
    expect([refusal.exitCode, readdirSync(volume), filesIn(atLoss)]).toEqual([2, left, before]);
    const moreMiB = Number(/a volume with (\d+) MiB more/.exec(refusal.stderr)?.[1]);
    expect(moreMiB / logMiB).toBeCloseTo(1, 1);
    execFileSync("mount", ["-o", `remount,size=${VOLUME_BYTES + moreMiB * MiB}`, volume]);
    expect(await restore()).toMatchObject({ exitCode: 0 });
    const restored = await (await startShelf(build, data)).connect();
    await restored.fill({ first: 2, count: 7, name: "new" });
    expect(await restored.priced({ price: 1 })).toMatchObject({ count: 2 });
  },
);

describeWithEtcd("a cluster", () => {
  test("restores from a file despite kills, and by itself", async (context) => {
    const { build, data, archive, backup } = await lostShelf(context);
    const etcd = await startEtcd(1);
    const exchange = `http://127.0.0.1:${await freePort()}`;
    const memberOf = (prefix: string, more: object) => (address: string) => ({
      ETCD: etcd.endpoints.join(),
      ETCD_PREFIX: prefix,
      MEMBER: "a",
      MEMBERS: `a=${address}`,
      SNAPSHOTS: data,
      SNAPSHOTS_ADDRESS: exchange,
      SNAPSHOTS_IN_ETCD: "false",
      MUST_EXIST: "1",
      ...more,
    });
    const prefix = newPrefix();
    const store = ["--etcd", etcd.endpoints.join(), "--prefix", prefix];
    const args = [backup, ...store, "--snapshots", data, "--member", "a", "--snapshots-address", exchange, "--on-disk"];
    await killRestore("before", args);
    await killRestore("after", args);
    expect((await runHawser(["restore", ...args])).stderr).toContain("the store is not empty");
    await (await startProgram(build, memberOf(prefix, {}))).expectRows();
    rmSync(data, { recursive: true });
    await (
      await startProgram(build, memberOf(newPrefix(), { BACKUP_TO: archive, BACKUP_OWNER: OWNER, AUTO_RESTORE: "1" }))
    ).expectRows();
  });
});
