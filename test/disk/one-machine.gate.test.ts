import { cpSync, readdirSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { Readable } from "node:stream";
import { httpApi } from "hawser/http";
import { restoreBackup, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, onTestFinished, test, vi } from "vitest";
import { FileCheck } from "../../runtime/server/storage/file-check.ts";
import { newDirectory } from "../support/directories.ts";
import { flipBit as flipRowBit, largestFileIn, problemsOfServer } from "./cluster.ts";
import { checkpointsIn, ledger, ledgerApi, startLedger } from "./ledger.ts";

async function filled() {
  const directory = newDirectory();
  const first = await startLedger(directory);
  await first.add(3_000, "first");
  await first.stop();
  const file = (pattern: RegExp) => {
    const paths = checkpointsIn(directory).flatMap((checkpoint) =>
      readdirSync(checkpoint).map((name) => join(checkpoint, name)),
    );
    return paths.find((path) => pattern.test(basename(path)))!;
  };
  return { directory, file };
}

function flipBit(path: string): void {
  const bytes = readFileSync(path);
  bytes[bytes.length >> 1]! ^= 1;
  writeFileSync(path, bytes);
}

test("rows, indexes and keys move to disk and back, and each kind replays the log of the other", async () => {
  const directory = newDirectory();
  for (const [round, stateStorage] of (["memory", "disk", "disk", "memory", undefined, "disk"] as const).entries()) {
    const { server, add, count, stop, reports } = await startLedger(directory, { stateStorage, snapshotAtStop: false });
    expect(await count()).toBe(round * 1_001);
    await add(1_000, `key ${round}`);
    await server.snapshot();
    await add(1);
    expect(await add(1_000, "key 0")).toBe(1_000);
    await stop();
    if (round > 0) expect(checkpointsIn(directory)).toHaveLength(stateStorage === "disk" ? 1 : 0);
    expect(reports.filter(({ type }) => type === "snapshotFailed")).toEqual([]);
  }
});

test("a start and a stop without a call complete a move", async () => {
  const { directory } = await filled();
  for (const stateStorage of ["memory", "disk"] as const) {
    const options = { memberId: "a", address: "tcp://127.0.0.1:*", stateMachine: ledger(), stateStorage };
    await (await startServer({ ...options, engine: lmdbEngine({ directory }) })).stop();
    expect(checkpointsIn(directory)).toHaveLength(stateStorage === "disk" ? 1 : 0);
  }
});

test("a forgotten setting moves nothing into the heap", async () => {
  const { directory } = await filled();
  await expect(startLedger(directory, { stateStorage: undefined })).rejects.toThrow(/set STATE_STORAGE/);
  expect(await (await startLedger(directory)).count()).toBe(3_000);
});

test("a copy of a stopped store has everything", async () => {
  const copy = newDirectory();
  cpSync((await filled()).directory, copy, { recursive: true });
  expect(await (await startLedger(copy)).add(3_000, "first")).toBe(3_000);
});

test.for([
  [/\.sst$/, rmSync],
  [/^manifest$/, rmSync],
  [/^manifest$/, flipBit],
  [/^MANIFEST/, flipBit],
] as const)("a start names a file %s that is missing or damaged", async ([pattern, damage]) => {
  const { directory, file } = await filled();
  const path = file(pattern);
  damage(path);
  await expect(startLedger(directory)).rejects.toMatchObject({
    code: "ERR_STORE_CORRUPT",
    message: expect.stringContaining(path),
  });
});

test("a store that has lost its log never starts empty, and keeps its rows", async () => {
  const directory = newDirectory();
  cpSync(join((await filled()).directory, "state"), join(directory, "state"), { recursive: true });
  const before = checkpointsIn(directory);
  for (const stateStorage of ["disk", "disk", undefined] as const)
    await expect(startLedger(directory, { stateStorage })).rejects.toMatchObject({ code: "ERR_STORE_REPLACED" });
  expect(checkpointsIn(directory)).toEqual(expect.arrayContaining(before));
});

test("an older copy over the directory is refused at every start, until the newer rows are moved away", async () => {
  const { directory } = await filled();
  const older = newDirectory();
  cpSync(directory, older, { recursive: true });
  const second = await startLedger(directory);
  await second.add(1);
  await second.stop();
  const [newer = ""] = checkpointsIn(directory);
  cpSync(older, directory, { recursive: true });
  for (let start = 0; start < 10; start++)
    await expect(startLedger(directory)).rejects.toThrow(`${newer} has the rows as of entry`);
  rmSync(newer, { recursive: true });
  expect(await (await startLedger(directory)).count()).toBe(3_000);
});

test("a restore leaves rows alone whose log was moved away", async () => {
  const directory = newDirectory();
  const first = await startLedger(directory);
  const backup: Uint8Array[] = [];
  for await (const part of first.server.backup()) backup.push(part);
  await first.add(8);
  await first.stop();
  const away = join(newDirectory(), "data.mdb");
  renameSync(join(directory, "data.mdb"), away);
  await expect(restoreBackup(lmdbEngine({ directory }), backup)).rejects.toMatchObject({ code: "ERR_STORE_NOT_EMPTY" });
  renameSync(away, join(directory, "data.mdb"));
  expect(await (await startLedger(directory)).count()).toBe(8);
});

test.for(["query", "command"])("a %s that catches an error of the disk is never answered", async (kind) => {
  const { directory, file } = await filled();
  const path = file(/\.sst$/);
  flipBit(path);
  const { server, count, submit, stop } = await startLedger(directory);
  const call = kind === "query" ? count() : submit({ type: "Audit" }, "audit");
  const outcome = call.catch(({ code }) => code);
  await expect(server.stopped).rejects.toMatchObject({
    code: "ERR_STORE_FAILED",
    message: expect.stringContaining(".sst"),
  });
  await stop();
  expect(await outcome).toBe("ERR_CLOSED");
  // The check in the background may have linked the file into a newer checkpoint.
  flipBit(file(new RegExp(basename(path))));
  expect(await (await startLedger(directory)).submit({ type: "Audit" }, "audit")).toBe(3_000);
});

test("damage that only backups read fails them, is reported, and stops nothing", async () => {
  const { directory } = await filled();
  // The check in the background must not be the one that finds it.
  const check = vi.spyOn(FileCheck.prototype, "start").mockReturnValue();
  onTestFinished(() => check.mockRestore());
  const first = await startLedger(directory);
  await first.add(20_000, undefined, "a memo that makes the rows fill many blocks");
  await first.stop();
  const path = largestFileIn(directory);
  flipRowBit(path);
  const { server, reports, add, stop } = await startLedger(directory, { continuousBackup: { to: newDirectory() } });
  await expect.poll(() => problemsOfServer(server)["backup_fails"]).toContain(basename(path));
  await expect(Readable.from(server.backup()).toArray()).rejects.toMatchObject({ code: "ERR_STORE_FAILED" });
  expect(problemsOfServer(server)["state_damaged"]).toContain(basename(path));
  expect(reports.filter(({ type }) => type === "engineProblem")).toHaveLength(1);
  expect(await add(1)).toBe(23_001);
  flipRowBit(path);
  await expect.poll(() => problemsOfServer(server)).not.toHaveProperty("state_damaged");
  await stop();
  await server.stopped;
});

test("an HTTP query that meets an error of the disk is told to ask another member", async () => {
  const { directory, file } = await filled();
  flipBit(file(/\.sst$/));
  const { server } = await startLedger(directory);
  const http = httpApi({ server, api: ledgerApi });
  onTestFinished(() => http.stop());
  const url = await http.listen({ address: "http://127.0.0.1:0" });
  const failure = server.stopped.catch(({ code }) => code);
  const response = await fetch(`${url}/queries/Count`, { method: "POST" });
  expect(await response.json()).toMatchObject({ status: 503, code: "ERR_CLOSED", outcome: "not-applied" });
  expect(await failure).toBe("ERR_STORE_FAILED");
});

test("a wrapper with snapshots of its own is refused, because a checkpoint would lose its state", async () => {
  const stateMachine = ledger();
  stateMachine.snapshotView = () => [];
  await expect(startLedger(newDirectory(), { stateMachine })).rejects.toThrow(/with its own snapshots/);
});

test("neither a stop nor a refused start deletes the last copy of a file", async () => {
  const { directory, file } = await filled();
  expect(file(/\.log$/)).toBeUndefined();
  const { stop } = await startLedger(directory, { snapshotAtStop: false });
  await expect.poll(() => readdirSync(join(directory, "state"))).toContain("checked");
  const path = file(/\.sst$/);
  rmSync(path);
  await stop();
  await expect(startLedger(directory)).rejects.toThrow("may still have this file");
  const work = readdirSync(join(directory, "state")).find((name) => name.startsWith("work-"))!;
  cpSync(join(directory, "state", work, basename(path)), path);
  expect(await (await startLedger(directory)).count()).toBe(3_000);
});

test("a state behind a symbolic link is refused, because a copy of the directory would share it", async () => {
  const { directory } = await filled();
  const target = join(newDirectory(), "state");
  renameSync(join(directory, "state"), target);
  symlinkSync(target, join(directory, "state"));
  for (const stateStorage of ["disk", "memory"] as const)
    await expect(startLedger(directory, { stateStorage })).rejects.toThrow("is a symbolic link");
});

test("a server whose state was deleted says how to save it, and can still read it", async () => {
  const { directory } = await filled();
  const { server, reports, count, add } = await startLedger(directory);
  await expect.poll(() => readdirSync(join(directory, "state"))).toContain("checked");
  rmSync(join(directory, "state"), { recursive: true });
  await expect.poll(() => JSON.stringify(reports)).toContain("is gone. Run hawser backup");
  await expect(add(1)).rejects.toMatchObject({ limit: "tablesBytesMax", message: expect.stringContaining("is gone") });
  expect(JSON.stringify(problemsOfServer(server))).not.toContain("full");
  expect(await count()).toBe(3_000);
});

test("a stop fails if the state was deleted, and does not blame a full disk", async () => {
  const { directory } = await filled();
  const { server, reports, stop } = await startLedger(directory);
  await expect.poll(() => readdirSync(join(directory, "state"))).toContain("checked");
  rmSync(join(directory, "state"), { recursive: true });
  await expect.poll(() => JSON.stringify(reports)).toContain("is gone. Run hawser backup");
  await stop();
  await expect(server.stopped).rejects.toMatchObject({ code: "ERR_STORE_FAILED" });
  const failures = reports.flatMap((report) => (report.type === "snapshotFailed" ? [String(report.error)] : []));
  expect(failures.at(-1)).toContain("state is gone");
});
