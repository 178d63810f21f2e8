import {
  chmodSync,
  chownSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { restoreBackup } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, test } from "vitest";
import { runHawser } from "../support/run-hawser.ts";
import { copyOf, makeDirectory, removeFlags, writeAheadFilesOf } from "./data-directory.ts";
import { addAndErase, clientOf, mark, markedFiles, others, peopleIn, serve, stoppedAfterErasing } from "./people.ts";

const compact = (...args: string[]) => runHawser(["compact", ...args]);
const storeFiles = ["data.mdb", "last-answered", "lock.mdb"];

test("no file has a deleted row afterwards, and the store is smaller and has all other rows", async () => {
  const directory = await stoppedAfterErasing();
  const path = join(directory, "data.mdb");
  const { size } = statSync(path);
  expect(markedFiles(directory)).toEqual(["data.mdb"]);
  expect(await compact(directory, "--find", mark)).toMatchObject({
    exitCode: 0,
    printed: expect.stringMatching(
      / is compacted.\nIt keeps the snapshot of entry \d+, .*\nNo file contains the text.\n$/,
    ),
  });
  expect(markedFiles(directory)).toEqual([]);
  expect(readdirSync(directory).sort()).toEqual(storeFiles);
  expect(statSync(path).size).toBeLessThan(size - 200_000);
  expect((await compact("--data", directory)).exitCode).toBe(0);
  expect(await peopleIn(directory)).toEqual(others);
});

test("after a kill it keeps the write-ahead entries, and its advice removes the row", async () => {
  const running = await makeDirectory();
  const server = await serve(running);
  await addAndErase({ a: server.address }, () => server.snapshot());
  const directory = await copyOf(running);
  expect(markedFiles(directory)).toContainEqual(expect.stringMatching(/\.ahead$/));
  const outcome = await compact(directory);
  expect(outcome.exitCode).toBe(1);
  expect(outcome.stdout).toMatch(/no snapshot contains 2 entries of the log. Start the server, stop it cleanly/);
  expect(writeAheadFilesOf(directory)).toEqual([]);
  expect((await compact(directory, "--find", mark)).stdout).toContain("in the state: a row still contains it");
  expect(await peopleIn(directory)).toEqual(others);
  expect((await compact(directory, "--find", mark)).exitCode).toBe(0);
  expect(markedFiles(directory)).toEqual([]);
});

test("a store without a snapshot keeps its whole log, and the search names the entry", async () => {
  const directory = await makeDirectory();
  const server = await serve(directory, { snapshotAtStop: false });
  await addAndErase({ a: server.address }, async () => {});
  await server.stop();
  expect(await compact(directory, "--find", mark)).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(/Found in 1 entry of the log, from entry \d on.\nFound in the file ".*data.mdb".\n$/),
  });
  expect(await peopleIn(directory)).toEqual(others);
});

test("the search names each part of the state that has a text, and never repeats the text", async () => {
  const directory = await makeDirectory();
  const server = await serve(directory);
  const client = await clientOf({ a: server.address });
  await client.submit({ type: "Greet", mail: mark }, { idempotencyKey: "greeting" });
  await client.disconnect();
  await server.stop();
  const { exitCode, printed } = await compact(directory, "--find", "absent", "--find", mark);
  expect(exitCode).toBe(1);
  for (const place of ["1 stored answer", "1 job", "the key of 1 timer", "1 idempotency key, kept until 2"]) {
    expect(printed).toContain(`, in ${place}`);
  }
  expect(printed).not.toContain(mark);
});

test("an expired idempotency key leaves the state with the next entry", async () => {
  const directory = await makeDirectory();
  const server = await serve(directory, { idempotencyKeptMs: 1 });
  {
    await using client = await clientOf({ a: server.address });
    await client.submit({ type: "Erase", id: 0 }, { idempotencyKey: "erase-zoe" });
    const answeredAt = Date.now();
    await expect.poll(() => Date.now(), { interval: 5 }).toBeGreaterThan(answeredAt + 5);
  }
  await server.stop();
  expect((await compact(directory, "--find", "erase-zoe")).exitCode).toBe(0);
});

test("files of others stay, and are searched to their end", async () => {
  const directory = await stoppedAfterErasing();
  mkdirSync(join(directory, "old"));
  // The text begins in the first MiB and ends in the second.
  writeFileSync(join(directory, "old/export\x1b"), "x".repeat(2 ** 20 - 5) + mark);
  symlinkSync("old", join(directory, "link"));
  const { exitCode, stdout } = await compact(directory, "--find", mark);
  expect(exitCode).toBe(1);
  expect(stdout).toMatch(/old" does not belong to hawser/);
  expect(stdout).toMatch(/link" was not searched: it is a link.\nFound in the file ".*old\/export\\u001b".\n$/);
  expect(markedFiles(directory)).toEqual(["old/export\x1b"]);
});

test("a hard link of the data file is reported, and a symbolic link in its place is refused", async () => {
  const [directory, elsewhere] = [await stoppedAfterErasing(), await makeDirectory()];
  const path = join(directory, "data.mdb");
  linkSync(path, join(elsewhere, "copy"));
  expect(await compact(directory)).toMatchObject({ exitCode: 1, stdout: expect.stringContaining("1 hard link") });
  renameSync(path, join(elsewhere, "moved"));
  symlinkSync(join(elsewhere, "moved"), path);
  expect(await compact(directory)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining("not a regular file"),
  });
});

test("the new files have the owner of the former data file, and are private", async () => {
  const directory = await stoppedAfterErasing();
  const path = join(directory, "data.mdb");
  rmSync(join(directory, "lock.mdb"));
  chmodSync(path, 0o640);
  if (process.getuid?.() === 0) chownSync(path, 1234, 5678);
  const { uid, gid } = statSync(path);
  expect((await compact(directory)).exitCode).toBe(0);
  for (const name of ["data.mdb", "lock.mdb"])
    expect(statSync(join(directory, name))).toMatchObject({ uid, gid, mode: 0o100600 });
});

test("a restored store keeps its indexes, which the output uses", async () => {
  const server = await serve(await stoppedAfterErasing());
  const directory = await makeDirectory();
  await restoreBackup(lmdbEngine({ directory }), server.backup());
  expect((await compact(directory)).stdout).toMatch(/snapshot of entry \d{9,},/);
  expect(await peopleIn(directory)).toEqual(others);
});

test("a directory in use is refused, and a server whose lock was removed answers nothing afterwards", async () => {
  const directory = await makeDirectory();
  const server = await serve(directory);
  await addAndErase({ a: server.address }, async () => {});
  expect(await compact(directory)).toMatchObject({
    exitCode: 2,
    stdout: "",
    stderr: expect.stringContaining("in use"),
  });
  removeFlags(directory);
  expect((await compact(directory)).exitCode).toBe(1);
  await expect(server.snapshot()).rejects.toMatchObject({ code: "ERR_UNAVAILABLE" });
  expect(await peopleIn(await copyOf(directory))).toEqual(others);
});

test("a damaged store is refused, and stays as it is", async () => {
  const directory = await stoppedAfterErasing();
  const path = join(directory, "data.mdb");
  const damaged = Buffer.from(readFileSync(path, "latin1").replaceAll("person-77@", "person-78@"), "latin1");
  writeFileSync(path, damaged);
  expect(await compact(directory)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining("is damaged") });
  expect(readFileSync(path).equals(damaged)).toBe(true);
  expect(readdirSync(directory).sort()).toEqual(storeFiles);
});

test("wrong arguments and other directories are refused, and nothing is written", async () => {
  const directory = await makeDirectory();
  writeFileSync(join(directory, "notes.parts"), "");
  for (const [args, problem] of [
    [[], "needs one directory"],
    [[directory, "--data", directory], "needs one directory"],
    [[directory, "--find", ""], "--find is empty"],
    [[directory, "--member", "a"], "must be given together"],
    [[directory], "has no data.mdb and no snapshots"],
    [[join(directory, "absent")], "does not exist"],
    [[join(directory, "notes.parts")], "ENOTDIR"],
  ] as const) {
    expect(await compact(...args)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(problem) });
  }
  writeFileSync(join(directory, "data.mdb"), "the file of another program");
  expect((await compact(directory)).stderr).toContain("is not a hawser store");
  expect(readdirSync(directory).sort()).toEqual(["data.mdb", "notes.parts"]);
});
