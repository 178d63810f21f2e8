import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, readdirSync, readFileSync, rmSync, statfsSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { sourceFlags } from "../support/node-flags.ts";
import { runHawser } from "../support/run-hawser.ts";
import { root } from "../support/run-program.ts";
import { copyOf, makeDirectory } from "./data-directory.ts";
import { compiledLibrary } from "./holder.ts";
import { addAndErase, clientOf, mark, markedFiles, others, peopleIn, serve, stoppedAfterErasing } from "./people.ts";

const compactArguments = [...sourceFlags, join(root, "cli/main.ts"), "compact"];

test("a kill at any step loses no row, and both a server and a second compaction go on from it", async (context) => {
  const library = await compiledLibrary(context, "kill-at-step.c");
  // The server was killed too, so only a write-ahead file has the last row.
  const running = await makeDirectory();
  const server = await serve(running);
  await addAndErase({ a: server.address }, () => server.snapshot());
  await server.snapshot();
  const last = { id: 1_000, mail: "last" };
  await using client = await clientOf({ a: server.address });
  await client.submit({ type: "Add", people: [last] });
  const original = await copyOf(running);
  expect(markedFiles(original)).toHaveLength(2);

  // The first run fills the cache of compiled modules, whose writes would count as steps.
  expect(spawnSync(process.execPath, [...compactArguments, await copyOf(original)]).status).toBe(1);
  const remains = new Set<string>();
  for (let step = 1; ; step++) {
    const directory = await copyOf(original);
    const inodeOf = () => statSync(join(directory, "data.mdb")).ino;
    const former = inodeOf();
    const env = { ...process.env, LD_PRELOAD: library, KILL_AT: `${step}` };
    const { signal, status } = spawnSync(process.execPath, [...compactArguments, directory], { env });
    const names = namesIn(directory).filter((name) => !/\.(sock|ahead)$/.test(name));
    remains.add(`${names.join(" ")}: ${inodeOf() === former ? "former" : "new"}`);

    const started = await copyOf(directory);
    expect(await peopleIn(started), `a start after step ${step}`).toEqual([...others, last]);
    expect(namesIn(started)).toEqual(["data.mdb", "lock.mdb"]);
    const again = await runHawser(["compact", directory, "--find", mark]);
    expect(again.stdout, `a compaction after step ${step}`).toContain("No file contains the text.");
    expect(markedFiles(directory)).toEqual([]);
    expect(await peopleIn(directory)).toEqual([...others, last]);
    if (signal === "SIGKILL") continue;
    expect(status).toBe(1);
    break;
  }
  expect([...remains]).toEqual([
    "data.mdb lock.mdb: former",
    "data.mdb hawser-compacting lock.mdb: former",
    "data.mdb hawser-compacting: former",
    "data.mdb hawser-compacting: new",
    "data.mdb hawser-compacting lock.mdb: new",
    "data.mdb lock.mdb: new",
  ]);
});

test("a disk that is too full at any point leaves the store as it was", async (context) => {
  const [original, directory] = [await stoppedAfterErasing(), await makeDirectory()];
  try {
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=8m", "tmpfs", directory], { stdio: "pipe" });
  } catch (error) {
    context.skip(`no small disk can be mounted: ${error instanceof Error ? error.message : String(error)}`);
  }
  onTestFinished(() => void execFileSync("umount", ["--lazy", directory]));
  cpSync(original, directory, { recursive: true });
  const [before, filler] = [readFileSync(join(directory, "data.mdb")), join(directory, "filler")];
  const { bavail, bsize } = statfsSync(directory);
  let free = 0;
  for (; ; free += 65_536) {
    writeFileSync(filler, Buffer.alloc(bavail * bsize - free));
    const { exitCode, stderr } = await runHawser(["compact", directory]);
    if (exitCode === 0) break;
    expect(stderr).toMatch(/free bytes, too few for a second copy .*; the store is intact, free some space\n$/);
    expect(readFileSync(join(directory, "data.mdb")).equals(before)).toBe(true);
    expect(namesIn(directory)).toEqual(["data.mdb", "filler", "lock.mdb"]);
  }
  expect(free).toBeGreaterThan(2 ** 21);
  expect(markedFiles(directory)).toEqual([]);
  rmSync(filler);
  expect(await peopleIn(await copyOf(directory))).toEqual(others);
});

test("a write that fails although the disk shows room leaves the store as it was", async () => {
  const directory = await stoppedAfterErasing();
  const before = readFileSync(join(directory, "data.mdb"));
  const limited = ["-c", 'ulimit -f 200 && exec "$@"', "sh", process.execPath, ...compactArguments, directory];
  expect(spawnSync("/bin/sh", limited, { encoding: "utf8" })).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("hawser: cannot use data directory"),
  });
  expect(readFileSync(join(directory, "data.mdb")).equals(before)).toBe(true);
  expect(namesIn(directory)).toEqual(["data.mdb", "lock.mdb"]);
});

/** The note of the last answer is left out, because a compaction does not touch it. */
function namesIn(directory: string): readonly string[] {
  return readdirSync(directory)
    .filter((name) => name !== "last-answered")
    .sort();
}
