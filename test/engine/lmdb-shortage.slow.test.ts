import { chmodSync, chownSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, type TestContext, test } from "vitest";
import { lmdbEngine } from "../../runtime/storage/engine/lmdb/index.ts";
import { useLimits } from "../support/use-limits.ts";
import { copyOf, makeDirectory, payloadsAfterKill, startEngine, writeAheadFilesOf } from "./data-directory.ts";
import { Holder } from "./holder.ts";
import { bytes, Recorder, rejectionOf } from "./recorder.ts";

// A lack of descriptors or of permission passes, or is named as what it is. `lmdb-disk.slow.test.ts` has the lack of space.

describe("without descriptors", () => {
  const shell = 'ulimit -n 128; exec "$@"';

  test("a running engine goes on, says why, keeps its lock, and uses write-ahead files again when it can", async () => {
    const directory = await makeDirectory();
    const child = new Holder(directory, { shell });
    await child.ask('limits {"aheadFileBytes":65536,"diskCheckIntervalMs":0}');
    await child.ask("propose a");
    let index = 1;
    for (const left of [0, 1]) {
      await child.ask(`leave ${left}`);
      for (let count = 0; count < 10; count++) expect(await child.ask("fill 30000")).toBe(`proposed ${++index}`);
    }
    await child.ask("leave 0");
    expect(await rejectionOf(lmdbEngine({ directory }).start(new Recorder()))).toMatchObject({
      code: "ERR_DATA_DIRECTORY_IN_USE",
    });
    expect(child.lines.filter((line) => line.includes("engineProblem"))[0]).toMatch(/EMFILE.*ulimit -n/);
    await child.ask("leave 20");
    expect(await child.ask("propose b")).toBe(`proposed ${++index}`);
    expect(writeAheadFilesOf(directory).length).toBeGreaterThan(0);
    await child.kill();
    expect((await startEngine(directory)).application.payloads.length).toBe(index);
  });

  test("a start names the limit, at whatever step it meets it, and a later one succeeds", async () => {
    const child = new Holder(await makeDirectory(), { shell });
    await child.ask("stop");
    for (const directory of [join(await makeDirectory(), "new"), await killedStore()]) {
      let left = 0;
      for (; ; left++) {
        await child.ask(`leave ${left}`);
        const answer = await child.ask(`start ${directory}`);
        if (answer.startsWith("leads")) break;
        expect(answer).toMatch(/^refused ERR_DATA_DIRECTORY_UNUSABLE .*EMFILE.*ulimit -n/);
      }
      expect(left).toBeGreaterThan(3);
      expect(await child.ask("propose b")).toMatch(/^proposed/);
      await child.ask("stop");
    }
  });
});

describe("without permission", () => {
  test("a start names the directory or the file, and succeeds once they belong to the user", async (context) => {
    const child = await otherUser(context);
    const directory = await killedStore();
    chmodSync(directory, 0o755);
    expect(await child.ask(`start ${directory}`)).toBe(
      `refused ERR_DATA_DIRECTORY_UNUSABLE cannot use data directory ${directory}: EACCES; let this user read, write and search it`,
    );
    const paths = readdirSync(directory).map((name) => join(directory, name));
    for (const path of [directory, ...paths]) chownSync(path, nobody, nobody);
    for (const path of paths) {
      chownSync(path, 0, 0);
      // A write-ahead file is only read, and then removed.
      for (const mode of path.endsWith(".ahead") ? [0o600] : [0o600, 0o644]) {
        chmodSync(path, mode);
        expect(await child.ask(`start ${directory}`)).toContain(
          `refused ERR_DATA_DIRECTORY_UNUSABLE cannot use data directory ${directory}: EACCES for ${path}`,
        );
      }
      chownSync(path, nobody, nobody);
    }
    expect(await child.ask(`start ${directory}`)).toBe("leads 2");
    expect(await child.ask("read")).toBe("read 1");
  });

  test("the socket of another user holds while it lives, and not afterwards; a closed one is named", async (context) => {
    const child = await otherUser(context);
    const directory = await makeDirectory();
    const root = new Holder(directory);
    await root.said("leads");
    for (const name of [".", "data.mdb", "lock.mdb"]) chownSync(join(directory, name), nobody, nobody);
    expect(await child.ask(`start ${directory}`)).toContain(`in use by process ${root.process.pid}`);
    await root.kill();
    const socket = join(directory, readdirSync(directory).find((name) => name.endsWith(".sock")) ?? "");
    // Earlier versions leave their socket like this.
    chmodSync(socket, 0o755);
    expect(await child.ask(`start ${directory}`)).toContain(`EACCES for ${socket}`);
    chmodSync(socket, 0o666);
    expect(await child.ask(`start ${directory}`)).toBe("leads 2");
  });

  test("a running engine goes on if it may make no file, and waits if it may not even look", async (context) => {
    const child = await otherUser(context);
    const directory = await makeDirectory();
    chownSync(directory, nobody, nobody);
    await child.ask('limits {"aheadFileBytes":65536}');
    await child.ask(`start ${directory}`);
    await child.ask("propose a");
    chmodSync(directory, 0o500);
    for (let index = 2; index < 8; index++) expect(await child.ask("fill 30000")).toBe(`proposed ${index}`);
    chmodSync(directory, 0);
    for (const command of ["propose b", "read"])
      expect(await child.ask(command)).toMatch(/^failed ERR_UNAVAILABLE .*EACCES/);
    chmodSync(directory, 0o700);
    expect(await child.ask("propose c")).toBe("proposed 8");
    expect((await payloadsAfterKill(directory)).length).toBe(8);
    await child.ask("stop");
    expect(readdirSync(directory).sort()).toEqual(["data.mdb", "lock.mdb"]);
  });
});

const nobody = 65534;

/** A process of a user without rights, which has no running engine. */
async function otherUser(context: TestContext): Promise<Holder> {
  if (process.getuid?.() !== 0) context.skip("only root can become a user that may not");
  const child = new Holder(await makeDirectory(), { user: `${nobody}` });
  await child.said("refused");
  return child;
}

/** The directory of a process that was killed after one entry. */
async function killedStore(): Promise<string> {
  useLimits({ aheadFileBytes: 65_536 });
  const directory = await makeDirectory();
  await (await startEngine(directory)).engine.propose(bytes("a"));
  return copyOf(directory);
}
