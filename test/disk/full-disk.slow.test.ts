import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { cpSync, mkdirSync, rmSync, statfsSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, type TestContext, test } from "vitest";
import { DiskSpace } from "../../runtime/server/storage/disk-space.ts";
import { openRocksStore } from "../../runtime/storage/state/files/rocks-store.ts";
import { NoSpaceError } from "../../runtime/storage/state/ordered-store.ts";
import { copyStore } from "../support/copy-store.ts";
import { newDirectory } from "../support/directories.ts";
import { runHawser } from "../support/run-hawser.ts";
import { Project } from "../support/short-project.ts";
import { problemsOfServer } from "./cluster.ts";
import { startLedger } from "./ledger.ts";
import { filledShelf, shelfHandlers, shelfSchema, startShelf } from "./shelf.ts";

const MiB = 2 ** 20;

function smallDisk(context: TestContext) {
  const disk = newDirectory();
  try {
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=200m", "tmpfs", disk], { stdio: "pipe" });
  } catch (error) {
    context.skip(`no small disk can be mounted: ${error}`);
  }
  onTestFinished(() => void execFileSync("umount", ["--lazy", disk]));
  const free = () => rmSync(join(disk, "filler"), { force: true });
  const leave = (bytes: number) => {
    free();
    const { bavail, bsize } = statfsSync(disk);
    writeFileSync(join(disk, "filler"), Buffer.alloc(bavail * bsize - bytes));
  };
  return { data: join(disk, "data"), leave, free };
}

test("a service that has filled its disk refuses growth, and answers queries and deletions, also after a restart", async (context) => {
  const { data } = smallDisk(context);
  const first = await startLedger(data);
  let size = 0;
  const grow = async ({ add }: typeof first) => {
    for (;;) size = await add(4, undefined, randomBytes(7_500).toString("base64"));
  };
  await expect(grow(first)).rejects.toThrow(/give the server more disk space/);
  expect(size).toBeGreaterThan(1_500);
  const { bytes = 0, quotaBytes = 1 } = first.server.status().storage ?? {};
  expect(bytes / quotaBytes).toBeGreaterThan(0.8);
  expect(await first.count()).toBe(size);
  await first.stop();
  const second = await startLedger(data);
  await expect(grow(second)).rejects.toThrow(/more disk space/);
  expect(await second.submit({ type: "Delete", count: size - 100 }, "with a key")).toBe(100);
  expect(await second.add(100)).toBe(200);
});

test.for([600, 7_500])(
  "the alarm names the reserve, and ends when rows of %i bytes are deleted",
  async (rowBytes, context) => {
    const { data, leave } = smallDisk(context);
    leave(120 * MiB);
    const { server, add, submit } = await startLedger(data);
    const grow = async () => {
      for (;;)
        await Promise.all(
          Array.from({ length: 100 }, () => add(1, undefined, randomBytes(rowBytes).toString("base64"))),
        );
    };
    await expect(grow()).rejects.toThrow(/disk space/);
    await server.snapshot();
    await expect
      .poll(() => problemsOfServer(server)["storage_fills_up"])
      .toMatch(/left beyond the server's reserve of \d\d+ MiB/);
    const fileBytes = server.status().stateOnDisk?.bytes ?? 0;
    while ((await submit({ type: "Delete", count: 2_000 })) > 0);
    await expect.poll(() => problemsOfServer(server)).toEqual({});
    expect(server.status().stateOnDisk?.bytes).toBeLessThan(fileBytes / 2);
  },
);

test("rows that are deleted just after a compaction has begun cause another one", async (context) => {
  const { data, leave } = smallDisk(context);
  leave(100 * MiB);
  const sizes = { fileBytes: 100 * MiB, rowBytes: 90 * MiB, keyBytes: 0 };
  mkdirSync(data);
  const space = new DiskSpace(data, { sizes: () => sizes, onShortage() {}, onRelief() {}, onGone() {} });
  onTestFinished(() => space.stop());
  space.measure();
  expect(space.beginsCompaction()).toBe(false);
  sizes.rowBytes = 5 * MiB;
  expect([space.beginsCompaction(), space.beginsCompaction()]).toEqual([true, false]);
  sizes.rowBytes = 1 * MiB;
  expect(space.beginsCompaction()).toBe(true);
});

test("after a kill, a server starts on a disk without a free byte", async (context) => {
  const { data, leave } = smallDisk(context);
  const original = newDirectory();
  await (await startLedger(original)).add(1_000);
  await expect.poll(() => statSync(join(original, "state/space-for-start")).size).toBe(7 * MiB);
  // The server runs in this process, so it writes nothing during the copy.
  copyStore(original, data);
  leave(0);
  expect(await (await startLedger(data)).count()).toBe(1_000);
});

test("a store whose old snapshot has taken the space names hawser compact, which cures it", async (context) => {
  const { data, leave } = smallDisk(context);
  const inMemory = await startLedger(data, { stateStorage: "memory" });
  await inMemory.add(3_000, undefined, "x".repeat(10_000));
  await inMemory.stop();
  const { server, add, stop } = await startLedger(data);
  leave(60 * MiB);
  await expect.poll(() => problemsOfServer(server)["tables_full"]).toContain("run hawser compact");
  await expect(add(1)).rejects.toThrow("run hawser compact");
  await stop();
  expect(await runHawser(["compact", data])).toMatchObject({ exitCode: 0 });
  expect(await (await startLedger(data)).add(1)).toBe(3_001);
});

test("a disk that another program has filled to the last byte stops nothing for good", async (context) => {
  const { data, leave, free } = smallDisk(context);
  const first = await startLedger(data);
  await first.add(1_000);
  await first.server.snapshot();
  await first.add(1_000);
  leave(0);
  await expect(first.server.snapshot()).rejects.toThrow(/disk is full/);
  expect(await first.count()).toBe(2_000);
  free();
  await expect.poll(() => first.server.snapshot()).toBeDefined();
  await first.add(1_000);
  await first.stop();
  leave(10 * MiB);
  const second = await startLedger(data);
  expect(await second.count()).toBe(3_000);
  free();
  await expect.poll(() => second.add(1, "with a key")).toBe(3_001);
});

/** Fills a store with the first release, and returns the second. */
async function nextRelease(data: string, ...edits: string[]) {
  const project = await Project.released(shelfSchema(""));
  cpSync(await filledShelf(await project.build()), data, { recursive: true });
  await project.edit(...edits).release();
  return project.build();
}

test("a deploy whose rows would grow into the reserve names the disk", async (context) => {
  const { data, leave } = smallDisk(context);
  const build = await nextRelease(data, "id: id, euros", "id: id, about: string?, euros");
  leave(50 * MiB);
  await expect(startShelf(build, data)).rejects.toThrow(/cannot be kept.*lacks space/);
  await expect(startShelf(build, data, { acceptLoss: true })).rejects.toThrow(
    /would grow to \d+ bytes: give the server more disk space/,
  );
});

test("an upgrade whose snapshot finds the disk full is active, and completes by itself", async (context) => {
  const { data, leave, free } = smallDisk(context);
  const build = await nextRelease(data, "commands:", "commands:\n  Rest: {}");
  const handlers = { ...shelfHandlers, commands: { ...shelfHandlers.commands, Rest() {} } };
  leave(20 * MiB);
  const { server, reports } = await startShelf(build, data, {
    stateMachine: build.service(handlers, { upgrade: "manual" }),
  });
  await expect(server.upgrade()).rejects.toThrow(/version 1 stays active.*cannot be kept.*the disk is full/);
  await expect(server.upgrade({ acceptLoss: true })).rejects.toThrow(
    /version 2 is active.*waits for a snapshot.*the disk is full/,
  );
  free();
  await expect.poll(() => reports).toContainEqual({ type: "versionComplete", version: 2 });
  await server.upgrade();
});

test("RocksDB loses nothing when a flush finds the disk full", async (context) => {
  const { data, leave, free } = smallDisk(context);
  const store = openRocksStore(data, "work");
  const values = Array.from({ length: 5_000 }, () => randomBytes(500).toString("latin1"));
  for (const [key, value] of values.entries()) store.put(1, key, value);
  leave(MiB);
  await expect(store.checkpoint(`${data}-1`)).rejects.toThrow(NoSpaceError);
  expect(() => store.put(1, -1, "late")).toThrow(NoSpaceError);
  expect(() => store.resume()).toThrow(NoSpaceError);
  expect(store.get(1, 7)).toBe(values[7]);
  free();
  await expect.poll(() => store.resume()).toBeUndefined();
  await store.checkpoint(`${data}-2`);
  store.close();
  const copy = openRocksStore(`${data}-2`, "read");
  expect(values.every((value, key) => copy.get(1, key) === value)).toBe(true);
  copy.close();
});
