/** A service with its state on disk. */
import { execFileSync } from "node:child_process";
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type ServerOptions, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, onTestFinished } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { runHawser } from "../support/run-hawser.ts";
import { type Build, Project, type Untyped } from "../support/short-project.ts";
import { eventually, until } from "../support/until.ts";
import { knownBug } from "./known-bug.ts";
import { stallSnapshotUploads } from "./stalled-uploads.ts";

const MiB = 2 ** 20;
const schema = `service: shelf
tables: { items: { fields: { id: id, name: string }, indexes: {} } }
commands: { Fill: { args: { count: int, name: string } }, Find: { returns: { count: int } } }
`;
const commands = {
  Fill({ count, name }: Untyped, { tables }: Untyped) {
    for (let id = 1; id <= count; id++) tables.items.put({ id, name });
  },
  Find: (_: Untyped, { tables: { items } }: Untyped) => ({ count: (items.byName ?? items).range({ limit: 1 }).length }),
};

async function start(build: Build, directory: string, options: Partial<ServerOptions> = {}) {
  const reports: string[] = [];
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: lmdbEngine({ directory }),
    stateMachine: build.service({ commands, budgets: { "commands.Fill": { rowsWritten: 20_000 } } }),
    stateStorage: "disk",
    onReport: ({ type }) => reports.push(type),
    ...options,
  });
  const client = await build.connect(server.address);
  const stop = () => client.$close().then(() => server.stop());
  onTestFinished(stop);
  return { server, client, reports, stop };
}

const filesIn = (directory: string) => readdirSync(directory, { recursive: true, encoding: "utf8" });

knownBug("salvage-nothing", "RocksDB's list of files lacks its last bytes", async () => {
  const [build, directory] = [await (await Project.released(schema)).build(), newDirectory()];
  const { client, stop } = await start(build, directory);
  await client.fill({ count: 1_000, name: "intact" });
  await stop();
  for (const name of filesIn(directory).filter((name) => name.includes("/MANIFEST")))
    writeFileSync(join(directory, name), readFileSync(join(directory, name)).subarray(0, -10));
  const { exitCode, printed } = await runHawser(["salvage", directory, "--out", join(newDirectory(), "backup")]);
  return () => expect(exitCode, printed).toBeLessThan(2);
});

knownBug("long-log", "the uploads of snapshots have stalled", async ({ skip }) => {
  const volume = newDirectory();
  try {
    execFileSync("mount", ["-t", "tmpfs", "-o", `size=${160 * MiB}`, "tmpfs", volume], { stdio: "pipe" });
  } catch (error) {
    skip(`no small disk can be mounted: ${error}`);
  }
  onTestFinished(() => void execFileSync("umount", ["--lazy", volume]));
  const [build, archive, atLoss] = [await (await Project.released(schema)).build(), newDirectory(), newDirectory()];
  const { server, client, stop } = await start(build, join(volume, "data"), { continuousBackup: { to: archive } });
  await until(() => server.status().continuousBackup?.ageMs === 0);
  const failUploads = stallSnapshotUploads();
  for (let mebibytes = 0; mebibytes < 180; mebibytes += 12) {
    for (let count = 0; count < 48; count++)
      await eventually(() => client.fill({ count: 1, name: "x".repeat(MiB / 4) }));
    await until(() => filesIn(archive).some((name) => new RegExp(`log-\\d+-${server.appliedIndex}-`).test(name)));
  }
  await eventually(() => cpSync(archive, atLoss, { recursive: true }));
  failUploads();
  await stop();
  rmSync(join(volume, "data"), { recursive: true });
  const { exitCode, printed } = await runHawser(["restore", atLoss, "--data", join(volume, "data"), "--on-disk"]);
  return () => expect(exitCode, printed).toBe(0);
});
