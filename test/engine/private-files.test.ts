import { chmodSync, chownSync, mkdirSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { isFlag } from "../../runtime/storage/engine/directory-lock.ts";
import { SnapshotFiles } from "../../runtime/storage/engine/etcd/snapshots/snapshot-files.ts";
import { makeDirectory, payloadsOf, proposeAll, startEngine } from "./data-directory.ts";

const modeOf = (path: string) => statSync(path).mode & 0o777;
const namesIn = (directory: string) => readdirSync(directory).filter((name) => !isFlag(name));
const openNames = (directory: string) =>
  [".", ...namesIn(directory)].filter((name) => (modeOf(join(directory, name)) & 0o077) !== 0);

/** Returns the names that others could use while the engine ran. */
async function run(directory: string): Promise<string[]> {
  const { engine } = await startEngine(directory);
  await proposeAll(engine, payloadsOf("a", 3));
  const names = openNames(directory);
  await engine.stop();
  return names;
}

describe.skipIf(process.platform === "win32")("only its owner can read", () => {
  test("a new store", async () => {
    expect(await run(join(await makeDirectory(), "data"))).toEqual([]);
  });

  test("a store that was open, with its state on disk and its kept backups", async () => {
    const directory = await makeDirectory();
    await run(directory);
    for (const name of ["state", "kept"]) mkdirSync(join(directory, name));
    for (const name of [".", ...namesIn(directory)]) chmodSync(join(directory, name), 0o775);
    expect(await run(directory)).toEqual([]);
  });

  test("a store beside other content, which keeps its mode", async () => {
    const directory = await makeDirectory();
    writeFileSync(join(directory, "notes.txt"), "");
    for (const name of [".", "notes.txt"]) chmodSync(join(directory, name), 0o755);
    expect(await run(directory)).toEqual([".", "notes.txt"]);
  });

  test.runIf(process.getuid?.() === 0)("a store in a directory of another owner, which keeps its mode", async () => {
    const directory = await makeDirectory();
    chownSync(directory, 1234, 1234);
    chmodSync(directory, 0o775);
    expect(await run(directory)).toEqual(["."]);
  });

  test("a member's snapshots", async () => {
    const directory = await makeDirectory();
    const parts = join(directory, `${"a".repeat(64)}.fetched`);
    writeFileSync(parts, "rows");
    mkdirSync(join(directory, "state"));
    for (const name of [".", ...namesIn(directory)]) chmodSync(join(directory, name), 0o755);
    await (await SnapshotFiles.open(directory)).close();
    expect(openNames(directory)).toEqual([]);
  });
});
