import { execFileSync } from "node:child_process";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { startLedger } from "./ledger.ts";

function prlimit(...args: string[]): string {
  return execFileSync("prlimit", ["--pid", String(process.pid), ...args], { encoding: "utf8" }).trim();
}

test.runIf(process.platform === "linux")(
  "a checkpoint without file descriptors fails, and the next works",
  async () => {
    const directory = newDirectory();
    const { server, add, stop } = await startLedger(directory);
    await add(1_000);
    // A file that the start is still writing would free its descriptor later.
    await expect.poll(() => statSync(join(directory, "state/space-for-start")).size).toBe(7 * 2 ** 20);
    const limit = prlimit("--nofile", "--output=SOFT", "--noheadings");
    // The rest is just enough to run prlimit again.
    prlimit(`--nofile=${readdirSync("/proc/self/fd").length + 13}:`);
    try {
      await expect(server.snapshot()).rejects.toThrow("EMFILE");
      expect(await add(1_000)).toBe(2_000);
    } finally {
      prlimit(`--nofile=${limit}:`);
    }
    await server.snapshot();
    await stop();
    expect(await (await startLedger(directory)).count()).toBe(2_000);
  },
);
