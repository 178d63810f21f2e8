import { lstatSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { open } from "lmdb";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { freeBytesOf } from "../../runtime/storage/engine/data-directory.ts";
import { lockDirectory } from "../../runtime/storage/engine/directory-lock.ts";
import { type LmdbEngineOptions, lmdbEngine } from "../../runtime/storage/engine/lmdb/index.ts";
import { Child } from "../support/child-process.ts";
import { tries } from "../support/effort.ts";
import { interruptedDisk, makeDirectory, payloadsOf, proposeAll, removeFlags, startEngine } from "./data-directory.ts";
import { bytes, Recorder, rejectionOf } from "./recorder.ts";

describe("the data directory", () => {
  test("is made with its parents, also under a name with a dot", async () => {
    const directory = join(await makeDirectory(), "a", "b.d", "data.db");
    const { engine } = await startEngine(directory);
    await engine.propose(bytes("a"));
    expect(readdirSync(directory)).toContain("data.mdb");
  });

  test("may be given by a path of any length", async () => {
    const directory = join(await makeDirectory(), "a".repeat(150), "b".repeat(150));
    const { engine } = await startEngine(directory);
    expect(await rejectionOf(lmdbEngine({ directory }).start(new Recorder()))).toMatchObject({
      code: "ERR_DATA_DIRECTORY_IN_USE",
    });
    await engine.stop();
    expect(readdirSync(directory).sort()).toEqual(["data.mdb", "lock.mdb"]);
    await startEngine(directory);
  });

  test.each([82, 83, 400])(
    "may have a path of %i bytes on a system without /proc, which is left clean",
    async (length) => {
      const [parent, temporary] = [await makeDirectory(), await makeDirectory()];
      const directory = `${parent}/`.padEnd(length, `${"x".repeat(150)}/`);
      mkdirSync(directory, { recursive: true });
      const { platform } = process;
      Object.defineProperty(process, "platform", { value: "darwin" });
      vi.stubEnv("TMPDIR", temporary);
      onTestFinished(() => {
        Object.defineProperty(process, "platform", { value: platform });
        vi.unstubAllEnvs();
      });
      const lock = await lockDirectory(directory);
      expect(readdirSync(directory).map((name) => lstatSync(join(directory, name)).isSocket())).toEqual([true]);
      expect(await rejectionOf(lockDirectory(directory))).toMatchObject({ code: "ERR_DATA_DIRECTORY_IN_USE" });
      expect(lock.isUncontested()).toBe(true);
      await lock.release();
      expect([...readdirSync(directory), ...readdirSync(temporary)]).toEqual([]);
    },
  );

  test("has its real free space in a folder that a virtual machine shares with its host", () => {
    const stats = { bsize: 1_048_576, frsize: 512, bavail: 1000 };
    expect(freeBytesOf(stats)).toBe(512_000);
  });

  test.each([[""], ["a\0b"], [undefined], [7]])("must be a path: %j", (directory) => {
    const options = { directory } as unknown as LmdbEngineOptions;
    expect(() => lmdbEngine(options)).toThrow(`directory must be a path, not ${JSON.stringify(directory)}`);
  });

  test.each<[string, (parent: string) => string, RegExp]>([
    ["a file in its place", (parent) => fileAt(join(parent, "file")), /: EEXIST; a file of that name is in the way/],
    [
      "a path under a file",
      (parent) => join(fileAt(join(parent, "file")), "data"),
      /: ENOTDIR; a part of the path is a file/,
    ],
    ["a place where nothing can be made", () => "/proc/hawser/data", /: ENOENT; a part of the path cannot be made/],
    ["a name that is too long", (parent) => join(parent, "x".repeat(300)), /: ENAMETOOLONG; give a shorter path/],
  ])("cannot be %s", async (_what, make, message) => {
    const directory = make(await makeDirectory());
    const error = await rejectionOf(lmdbEngine({ directory }).start(new Recorder()));
    expect(error).toMatchObject({ code: "ERR_DATA_DIRECTORY_UNUSABLE" });
    expect(error.message).toContain(`cannot use data directory ${directory}`);
    expect(error.message).toMatch(message);
  });

  test.each([
    ["some text", Buffer.from("hello, world\n".repeat(1000))],
    ["zeros", Buffer.alloc(100_000)],
  ])("cannot hold a data file of another kind: %s", async (_what, content) => {
    const directory = await makeDirectory();
    writeFileSync(join(directory, "data.mdb"), content);
    const error = await rejectionOf(lmdbEngine({ directory }).start(new Recorder()));
    expect(error).toMatchObject({ code: "ERR_DATA_DIRECTORY_UNUSABLE" });
    expect(error.message).toContain("data.mdb is not a hawser store; move it away or give another directory");
  });

  test("cannot hold a directory where the data file belongs", async () => {
    const directory = await makeDirectory();
    mkdirSync(join(directory, "data.mdb"));
    const error = await rejectionOf(lmdbEngine({ directory }).start(new Recorder()));
    expect(error).toMatchObject({ code: "ERR_DATA_DIRECTORY_UNUSABLE" });
    expect(error.message).toContain("EISDIR");
  });

  test("cannot be another program's store", async () => {
    const directory = await makeDirectory();
    const root = open({ path: directory, maxDbs: 4 });
    await root.openDB({ name: "shopping" }).put("milk", 2);
    await root.close();
    const error = await rejectionOf(lmdbEngine({ directory }).start(new Recorder()));
    expect(error).toMatchObject({ code: "ERR_DATA_DIRECTORY_UNUSABLE" });
    expect(error.message).toContain('it is the store of another program, with a table "shopping"');
  });
});

describe("a directory without a store", () => {
  test("gets a new one, which is reported once", async () => {
    const directory = await makeDirectory();
    const first = await startEngine(directory);
    await first.engine.stop();
    expect(first.application.reports).toEqual([{ type: "storeCreated", place: directory }]);
    expect((await startEngine(directory)).application.reports).toEqual([]);
  });

  test("is refused at every start, and stays as it is, if it has lost its data file after a clean shutdown", async () => {
    const directory = await makeDirectory();
    const { engine } = await startEngine(directory);
    await engine.propose(bytes("a"));
    await engine.stop();
    renameSync(join(directory, "data.mdb"), join(directory, "elsewhere"));
    for (let start = 0; start < 2; start++) {
      expect(await rejectionOf(lmdbEngine({ directory }).start(new Recorder()))).toMatchObject({
        code: "ERR_STORE_CORRUPT",
        message: expect.stringContaining("data.mdb is damaged: it is lost"),
      });
      expect(readdirSync(directory).sort()).toEqual(["elsewhere", "lock.mdb"]);
    }
    renameSync(join(directory, "elsewhere"), join(directory, "data.mdb"));
    // A backup need not have the lock file.
    rmSync(join(directory, "lock.mdb"));
    expect((await startEngine(directory)).application.payloads).toEqual(["a"]);
  });

  test("is refused with mustExist, and nothing is made", async () => {
    const parent = await makeDirectory();
    for (const directory of [parent, join(parent, "missing")]) {
      const error = await rejectionOf(lmdbEngine({ directory, mustExist: true }).start(new Recorder()));
      expect(error).toMatchObject({ code: "ERR_STORE_REPLACED", message: expect.stringContaining(directory) });
    }
    expect(readdirSync(parent)).toEqual([]);
    await (await startEngine(parent)).engine.stop();
    const engine = lmdbEngine({ directory: parent, mustExist: true });
    await engine.start(new Recorder());
    await engine.stop();
    expect(() => lmdbEngine({ directory: parent, mustExist: "false" as never })).toThrow(
      "mustExist must be true or false",
    );
  });
});

describe("one process per directory", () => {
  test("among workers of node:cluster, with a long path, and again after the holder was killed", async () => {
    const directory = join(await makeDirectory(), "x".repeat(120));
    mkdirSync(directory);
    const child = new Child("engine/lock-workers.child.ts", [directory]);
    await child.ended();
    expect([child.errors, ...child.lines]).toEqual(["", "holds", "ERR_DATA_DIRECTORY_IN_USE", "holds"]);
  });

  test("a second engine of the same process is refused until the first has stopped", async () => {
    const directory = await makeDirectory();
    const { engine } = await startEngine(directory);
    const error = await rejectionOf(lmdbEngine({ directory }).start(new Recorder()));
    expect(error).toMatchObject({ code: "ERR_DATA_DIRECTORY_IN_USE" });
    expect(error.message).toBe(
      `data directory ${directory} is in use by this process; stop it or give another directory`,
    );
    await engine.stop();
    await startEngine(directory);
  });

  test("a second process is refused with the pid of the first, also under another name of the directory", async () => {
    const directory = await makeDirectory();
    const child = await holder(directory);
    const alias = `${directory}/../${directory.slice(tmpdir().length + 1)}/.`;
    for (const name of [directory, alias]) {
      const error = await rejectionOf(lmdbEngine({ directory: name }).start(new Recorder()));
      expect(error).toMatchObject({ code: "ERR_DATA_DIRECTORY_IN_USE" });
      expect(error.message).toBe(
        `data directory ${directory} is in use by process ${child.process.pid}; stop it or give another directory`,
      );
    }
    child.tell("propose a");
    expect(await child.said("proposed")).toBe("proposed 1");
  });

  test("a holder that is stopped by a signal still holds it", async () => {
    const directory = await makeDirectory();
    const child = await holder(directory);
    child.process.kill("SIGSTOP");
    onTestFinished(() => void child.process.kill("SIGCONT"));
    const error = await rejectionOf(lmdbEngine({ directory }).start(new Recorder()));
    expect(error.message).toContain("is in use by another process");
  });

  test("one gets it if many start at once, whatever dead ones left behind", async () => {
    const directory = await makeDirectory();
    const dead = await holder(directory);
    await dead.kill();
    for (let round = 0; round < tries(10); round++) {
      const starters = Array.from({ length: 8 }, () => lmdbEngine({ directory }));
      const outcomes = await Promise.allSettled(starters.map((engine) => engine.start(new Recorder())));
      const refused = outcomes.flatMap((outcome) => (outcome.status === "rejected" ? [outcome.reason.code] : []));
      expect(refused).toEqual(Array(7).fill("ERR_DATA_DIRECTORY_IN_USE"));
      await Promise.all(starters.map((engine) => engine.stop()));
    }
    expect(readdirSync(directory).sort()).toEqual(["data.mdb", "lock.mdb"]);
  });

  test("one gets it if several processes start at once", async () => {
    const directory = await makeDirectory();
    for (let round = 0; round < tries(2); round++) {
      const children = Array.from({ length: 3 }, () => new Child("engine/hold.child.ts", [directory]));
      const words = await Promise.all(
        children.map((child) => Promise.race([child.said("leads"), child.said("refused ERR_DATA_DIRECTORY_IN_USE")])),
      );
      expect(words.filter((word) => word.startsWith("leads"))).toEqual([`leads ${round + 1}`]);
      // Killed processes leave traces for the next round.
      await Promise.all(children.map((child) => child.kill()));
    }
  });
});

describe("the fence, when a second process got past the lock", () => {
  test("the first one writes and reads nothing more, for good", async () => {
    const directory = await makeDirectory();
    const first = await holder(directory);
    first.tell("propose a");
    await first.said("proposed 1");
    removeFlags(directory);
    const second = await startEngine(directory);
    expect(second.engine.leadership).toEqual({ role: "leader", term: 2 });
    first.tell("propose b");
    expect(await first.said("failed")).toBe(`failed ERR_UNAVAILABLE ${takenOver(directory)}`);
    expect(await first.said("fatal")).toBe(`fatal ERR_STORE_FAILED ${takenOver(directory)}`);
    expect(await second.engine.propose(bytes("c"))).toEqual({ index: 2, term: 2 });
    await second.engine.stop();
    expect((await startEngine(directory)).application.payloads).toEqual(["a", "c"]);
  });

  test("rule 7: a read finds it out as well as a write", async () => {
    const directory = await makeDirectory();
    const first = await holder(directory);
    first.tell("propose a");
    await first.said("proposed 1");
    removeFlags(directory);
    await startEngine(directory);
    first.tell("read");
    expect(await first.said("failed")).toBe(`failed ERR_UNAVAILABLE ${takenOver(directory)}`);
    expect(await first.said("fatal")).toBe(`fatal ERR_STORE_FAILED ${takenOver(directory)}`);
  });

  test("a process whose socket was removed goes on while no other process takes over", async () => {
    const directory = await makeDirectory();
    const { engine } = await startEngine(directory);
    removeFlags(directory);
    expect(await engine.propose(bytes("a"))).toEqual({ index: 1, term: 1 });
    expect(await engine.readBarrier()).toEqual({ index: 1 });
  });

  test.each([
    ["its socket", [], "another process has taken over"],
    ["its socket and its lock file", ["lock.mdb"], "lock.mdb was replaced while in use"],
  ])("an entry is not acknowledged if the process lost %s during the write", async (_what, removed, problem) => {
    const directory = await makeDirectory();
    const disk = interruptedDisk(directory, async (write) => {
      removeFlags(directory);
      for (const name of removed) rmSync(join(directory, name));
      await holder(directory);
      await write();
    });
    const { engine } = await startEngine(directory, new Recorder(), disk);
    expect(await rejectionOf(engine.propose(bytes("a")))).toMatchObject({
      name: "AmbiguousCommitError",
      cause: { message: expect.stringContaining(problem) },
    });
  });

  test("two under load never interleave: one log, every acknowledged entry in it once", async () => {
    const directory = await makeDirectory();
    const first = new Child("engine/load.child.ts", [directory, "first"]);
    onTestFinished(() => first.kill());
    await first.said("ack 50 ");
    removeFlags(directory);
    const second = await startEngine(directory);
    const mine = await Promise.all(
      Array.from({ length: 200 }, (_, number) => second.engine.propose(bytes(`second-${number}`))),
    );
    await first.kill();
    await second.engine.stop();
    const { application } = await startEngine(directory);
    expect(application.entries.map(({ index }) => index)).toEqual(application.entries.map((_, number) => number + 1));
    for (const line of first.lines) {
      const [, index, payload] = /^ack (\d+) (.*)$/.exec(line) ?? [];
      if (index !== undefined) expect(application.payloads[Number(index) - 1]).toBe(payload);
    }
    expect(mine.map(({ index }) => application.payloads[index - 1])).toEqual(
      mine.map((_, number) => `second-${number}`),
    );
    const terms = application.entries.map(({ term }) => term);
    expect(terms).toEqual([...terms].sort());
    expect(new Set(application.payloads).size).toBe(application.payloads.length);
  });

  test("a start during which the other process saves a snapshot is refused", async () => {
    const directory = await makeDirectory();
    const first = await startEngine(directory);
    await proposeAll(first.engine, payloadsOf("a", 5));
    removeFlags(directory);
    const application = new Recorder();
    application.beforeApply = ({ index }) =>
      index === 3 ? first.engine.saveSnapshot(2, first.application.chunks()) : undefined;
    const error = await rejectionOf(lmdbEngine({ directory }).start(application));
    expect(error).toMatchObject({ code: "ERR_STORE_FAILED" });
    expect(error.message).toContain("another process saved a snapshot");
    expect(application.events).not.toContain("leader 2");
  });

  test.each(["data.mdb", "lock.mdb"])("%s removed or replaced under a running engine ends it", async (name) => {
    const directory = await makeDirectory();
    const { engine, application } = await startEngine(directory);
    await engine.propose(bytes("a"));
    renameSync(join(directory, name), join(directory, "elsewhere"));
    const error = await rejectionOf(engine.propose(bytes("b")));
    expect(error).toMatchObject({ code: "ERR_UNAVAILABLE" });
    expect(error.message).toBe(`${join(directory, name)} was removed while in use; restore it and restart the server`);
    await application.until(() => application.fatalErrors.length > 0);
    expect(application.fatalErrors[0]).toMatchObject({ code: "ERR_STORE_FAILED" });
    await engine.stop();
    renameSync(join(directory, "elsewhere"), join(directory, name));
    expect((await startEngine(directory)).application.payloads).toEqual(["a"]);
  });
});

function takenOver(directory: string): string {
  return `another process has taken over data directory ${directory}; only one may use it at a time`;
}

/** Starts a process that uses `directory`, and kills it after the test. */
async function holder(directory: string): Promise<Child> {
  const child = new Child("engine/hold.child.ts", [directory]);
  onTestFinished(() => child.kill());
  await child.said("leads");
  return child;
}

function fileAt(path: string): string {
  writeFileSync(path, "");
  return path;
}
