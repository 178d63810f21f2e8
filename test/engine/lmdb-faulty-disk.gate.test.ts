import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, type TestContext, test } from "vitest";
import { makeDirectory, startEngine, writeAheadFilesOf } from "./data-directory.ts";
import { compiledLibrary, Holder } from "./holder.ts";

// A library between a process and its disk lets flushes wait or fail.

test("while the disk stalls, in whatever write, the process answers queries and reports the stall", async (context) => {
  const { child, directory, during } = await onFaultyDisk(context);
  const whileStalled = async (command: string, meanwhile: string) => {
    const { answer } = await during("stall", async () => {
      const reportCount = child.lines.filter((line) => line.includes("storageStalls")).length;
      const answer = child.ask(command);
      if (command.startsWith("propose")) {
        await expect
          .poll(() => child.lines.filter((line) => line.includes("storageStalls")).length)
          .toBeGreaterThan(reportCount);
      }
      // A process that blocks in a flush misses one of these, and the test never ends.
      for (let query = 0; query < 50; query++) expect(await child.ask("read")).toMatch(meanwhile);
      return { answer };
    });
    return answer;
  };
  expect(await whileStalled("propose makes-a-file", "read 0")).toBe("proposed 1");
  for (let index = 2; index < 5; index++) {
    expect(await whileStalled("propose a", `read ${index - 1}`)).toBe(`proposed ${index}`);
  }
  expect(await whileStalled("snapshot 4", "read 4")).toBe("saved");
  expect(await whileStalled("stop", "failed ERR_UNAVAILABLE")).toBe("stopped");
  expect(await whileStalled(`start ${directory}`, "failed ERR_NOT_LEADER")).toBe("leads 2");
});

test("after a failed flush, what the next start answers is not lost with the system's cache", async (context) => {
  const { child, directory, during } = await onFaultyDisk(context);
  await child.ask("propose a");
  const [path = ""] = writeAheadFilesOf(directory);
  const flushed = readFileSync(path);
  await during("fail", async () => {
    expect(await child.ask("propose b")).toMatch(/^failed ERR_AMBIGUOUS_COMMIT/);
    expect(await child.said("fatal")).toMatch(/^fatal ERR_STORE_FAILED cannot write to .*EIO/);
    await child.ask("stop");
  });
  expect(await child.ask(`start ${directory}`)).toBe("leads 2");
  expect(await child.ask("read")).toBe("read 2");
  await child.kill();
  writeFileSync(path, flushed);
  expect((await startEngine(directory)).application.payloads).toEqual(["a", "b"]);
});

test("a quota that leaves no room for a write-ahead file refuses commands, until it is raised", async (context) => {
  const { child, directory, during } = await onFaultyDisk(context);
  await during("quota", async () => {
    expect(await child.ask("propose a")).toMatch(/^failed ERR_UNAVAILABLE .*EDQUOT; this user's disk quota/);
    expect(await child.ask("read")).toBe("read 0");
    expect(writeAheadFilesOf(directory)).toEqual([]);
  });
  expect(await child.ask("propose b")).toBe("proposed 1");
  await child.ask("stop");
  await during("no-sockets", async () => {
    expect(await child.ask(`start ${directory}`)).toMatch(/^refused ERR_DATA_DIRECTORY_UNUSABLE .*Unix socket/);
  });
});

async function onFaultyDisk(context: TestContext) {
  const library = await compiledLibrary(context, "faulty-disk.c");
  const [directory, faults] = [await makeDirectory(), await makeDirectory()];
  const shell = `exec env UV_USE_IO_URING=0 FAULTS='${faults}' LD_PRELOAD='${library}' "$@"`;
  const child = new Holder(directory, { shell });
  await child.said("leads");
  // The interval counts from the next start on.
  await child.ask('limits {"diskCheckIntervalMs":20,"aheadFileBytes":65536}');
  await child.ask("stop");
  rmSync(directory, { recursive: true });
  await child.ask(`start ${directory}`);
  async function during<T>(fault: string, action: () => Promise<T>): Promise<T> {
    writeFileSync(join(faults, fault), "");
    const result = await action();
    rmSync(join(faults, fault));
    return result;
  }
  return { child, directory, during };
}
