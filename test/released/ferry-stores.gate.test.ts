import { join } from "node:path";
import { lmdbEngine } from "hawser/server/lmdb";
import { afterEach, describe, expect, test, vi } from "vitest";
import { openDirectorySource, readLog } from "../../runtime/storage/engine/inspection/index.ts";
import { runHawser } from "../support/run-hawser.ts";
import { ferryTests } from "./ferry-tests.ts";
import { OWNER, openPier } from "./programs/ferry/ferry.ts";
import { addedMessages, chunksIn, kindsIn, prepareStore, printed } from "./service-stores.ts";

afterEach(() => {
  vi.useRealTimers();
});

describe.each(["stopped", "killed", "backup", "archive"])("ferry-%s", (kind) => ferryTests(kind, "memory"));

test("the snapshot of ferry-killed has the records of format 5, and of version 4 of the tables", async () => {
  const { directory } = await prepareStore("0.5.0/ferry-killed");
  const kinds = kindsIn(await printed("log", directory, "--snapshot", "--json"));
  expect(kinds).toEqual(expect.arrayContaining(["KeyPrefix", "awaitsZone"]));
  expect(await chunksIn(directory)).toEqual(expect.arrayContaining(addedMessages(4, "tables")));
});

test("the log of ferry-killed has the fields of format 5", async () => {
  const { directory } = await prepareStore("0.5.0/ferry-killed");
  expect(kindsIn(await printed("log", directory, "--json"))).toContain("isFinal");
  const source = await openDirectorySource(directory);
  const kinds: string[] = [];
  for await (const item of readLog(source, 1, source.lastIndex)) kinds.push(...kindsIn(item));
  await source.close();
  expect(kinds).toContain("wallClock");
});

test("the archive of ferry admits only its owner's takeover", async () => {
  async function start(owner: string, ...flags: readonly string[]) {
    const { directory } = await prepareStore("0.5.0/ferry-archive", ...flags);
    const continuousBackup = { to: join(directory, "../archive"), owner };
    const pier = await openPier({ engine: lmdbEngine({ directory, mustExist: true }), continuousBackup });
    await pier[Symbol.asyncDispose]();
  }
  await expect(start(OWNER)).rejects.toMatchObject({ code: "ERR_ARCHIVE_NOT_OWNED" });
  await expect(start("ferry/staging", "--take-over")).rejects.toMatchObject({ code: "ERR_ARCHIVE_NOT_OWNED" });
  await start(OWNER, "--take-over");
});

test("the history and the lock of ferry have nothing to release", async () => {
  const schema = join(import.meta.dirname, "programs/ferry/schema.yaml");
  expect(await runHawser(["check", schema, "--released"])).toMatchObject({ exitCode: 0, stderr: "" });
});
