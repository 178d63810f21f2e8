import { copyFileSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { open } from "lmdb";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { lmdbEngine } from "../../runtime/storage/engine/lmdb/index.ts";
import { DirectoryDisk } from "../../runtime/storage/engine/lmdb/write-ahead-disk.ts";
import { useLimits } from "../support/use-limits.ts";
import {
  copyOf,
  interruptedDisk,
  makeDirectory,
  payloadsAfterKill,
  proposeAll,
  removeFlags,
  startEngine,
  writeAheadFilesOf,
} from "./data-directory.ts";
import { bytes, Recorder, rejectionOf } from "./recorder.ts";

describe("the write-ahead files of a killed process", () => {
  test("have what the store lacks; a clean shutdown puts everything into the store, in the released format", async () => {
    const directory = await killedStore();
    expect(await formatOf(directory)).toBe(2);
    const { engine, application } = await startEngine(directory);
    expect(application.payloads).toEqual(["a", "b", "c"]);
    await engine.stop();
    expect(readdirSync(directory).sort()).toEqual(["data.mdb", "lock.mdb"]);
    expect(await formatOf(directory)).toBe(1);
    expect((await startEngine(directory)).application.payloads).toEqual(["a", "b", "c"]);
  });

  test("are refused with a flipped byte, also in the last record, and stay as they are", async () => {
    const directory = await killedStore();
    const path = writeAheadFileOf(directory);
    const file = readFileSync(path);
    for (const mark of ["a", "b", "c"]) {
      const damaged = Buffer.from(file);
      const at = damaged.indexOf(`\0\0\0\x01${mark}\0`) + 4;
      damaged[at] = (damaged[at] ?? 0) ^ 1;
      writeFileSync(path, damaged);
      const error = await rejectionOf(lmdbEngine({ directory }).start(new Recorder()));
      expect(error).toMatchObject({ code: "ERR_STORE_CORRUPT", message: expect.stringContaining(path) });
      expect(readFileSync(path).equals(damaged)).toBe(true);
    }
    writeFileSync(path, file);
    expect((await startEngine(directory)).application.payloads).toEqual(["a", "b", "c"]);
  });

  test("are missed if they are not there, such as in an incomplete backup", async () => {
    const directory = await killedStore();
    const path = writeAheadFileOf(directory);
    renameSync(path, `${path}-elsewhere`);
    const error = await rejectionOf(lmdbEngine({ directory }).start(new Recorder()));
    expect(error).toMatchObject({ code: "ERR_STORE_CORRUPT", message: expect.stringContaining(path) });
    renameSync(`${path}-elsewhere`, path);
    expect((await startEngine(directory)).application.payloads).toEqual(["a", "b", "c"]);
  });

  test("reach the store before anything is answered from them, because they may be only in the system's cache", async () => {
    const directory = await killedStore();
    const path = writeAheadFileOf(directory);
    const file = readFileSync(path);
    await startEngine(directory);
    // The disk never got the sector with the records.
    writeFileSync(path, Buffer.concat([file.subarray(512, 1024), file.subarray(512)]));
    expect(await payloadsAfterKill(directory)).toEqual(["a", "b", "c"]);
  });

  test("count as they were replayed, even if the system's cache drops them during the start", async () => {
    const directory = await killedStore();
    const path = writeAheadFileOf(directory);
    const file = readFileSync(path);
    const application = new Recorder();
    application.beforeApply = () => writeFileSync(path, Buffer.concat([file.subarray(512, 1024), file.subarray(512)]));
    const { engine } = await startEngine(directory, application);
    expect(await engine.propose(bytes("d"))).toEqual({ index: 4, term: 2 });
    expect(await payloadsAfterKill(directory)).toEqual(["a", "b", "c", "d"]);
  });

  test("show that the store itself is lost", async () => {
    const directory = await killedStore();
    rmSync(join(directory, "lock.mdb"));
    const path = join(directory, "data.mdb");
    renameSync(path, `${path}-elsewhere`);
    for (let start = 0; start < 2; start++) {
      const error = await rejectionOf(lmdbEngine({ directory }).start(new Recorder()));
      expect(error).toMatchObject({
        code: "ERR_STORE_CORRUPT",
        message: expect.stringContaining(`${path} is damaged: it is lost`),
      });
    }
    renameSync(`${path}-elsewhere`, path);
    expect((await startEngine(directory)).application.payloads).toEqual(["a", "b", "c"]);
  });

  test("do not matter once the store no longer names them", async () => {
    const directory = await killedStore();
    const path = writeAheadFileOf(directory);
    copyFileSync(path, `${directory}-copy`);
    await (await startEngine(directory)).engine.stop();
    renameSync(`${directory}-copy`, path);
    const { engine, application } = await startEngine(directory);
    expect(application.payloads).toEqual(["a", "b", "c"]);
    expect(readdirSync(directory)).not.toContain(basename(path));
    await engine.stop();
  });
});

test("an application that overwrites its entries changes nothing that the store gets later", async () => {
  const directory = await killedStore();
  const careless = new Recorder();
  careless.beforeApply = ({ payload }) => void payload.fill(0);
  const { engine } = await startEngine(directory, careless);
  const proposed = ["d", "e".repeat(100), "f".repeat(100_000)];
  for (const payload of proposed) await engine.propose(bytes(payload));
  await engine.stop();
  expect((await startEngine(directory)).application.payloads).toEqual(["a", "b", "c", ...proposed]);
});

test("entries reach the store unchanged when later files use the memory of earlier ones", async () => {
  const directory = await makeDirectory();
  const { engine } = await startEngine(directory);
  useLimits({ aheadFileBytes: 262_144 });
  const proposed = Array.from({ length: 40 }, (_, number) => `${number} `.repeat(10_000));
  for (const payload of proposed) await engine.propose(bytes(payload));
  await engine.stop();
  const { payloads } = (await startEngine(directory)).application;
  expect(proposed.map((payload, position) => payload === payloads[position])).not.toContain(false);
});

test("an entry that is written while another process takes over is in the log, and nobody was told that it is not", async () => {
  const directory = await makeDirectory();
  let second: Awaited<ReturnType<typeof startEngine>> | undefined;
  const disk = interruptedDisk(directory, async (write, position) => {
    await write();
    if (position === 0) return;
    removeFlags(directory);
    second = await startEngine(directory);
  });
  const { engine: first, application } = await startEngine(directory, new Recorder(), disk);
  await first.propose(bytes("a"));
  expect(await rejectionOf(first.propose(bytes("b")))).toMatchObject({ code: "ERR_AMBIGUOUS_COMMIT", index: 2 });
  expect(application.fatalErrors).toMatchObject([{ code: "ERR_STORE_FAILED" }]);
  expect(second?.application.payloads).toEqual(["a", "b"]);
  expect(await second?.engine.propose(bytes("c"))).toEqual({ index: 3, term: 2 });
  await first.stop();
  await second?.engine.stop();
  expect((await startEngine(directory)).application.payloads).toEqual(["a", "b", "c"]);
});

test.each([
  ["makes its next file", "create"],
  ["removes a file", "remove"],
] as const)("a process that is replaced while it %s leaves the files of its successor alone", async (_when, step) => {
  useLimits({ aheadFileBytes: 65_536 });
  const directory = await makeDirectory();
  const disk = new DirectoryDisk(directory);
  const first = await startEngine(directory, new Recorder(), disk);
  const accepted = ["a"];
  await first.engine.propose(bytes("a"));
  let takeover: ReturnType<typeof startEngine> | undefined;
  const takeOver = async () => {
    removeFlags(directory);
    const second = await startEngine(directory);
    await second.engine.propose(bytes("second"));
    return second;
  };
  const real = new DirectoryDisk(directory);
  disk[step] = (async (id: string, content: Buffer) => {
    takeover ??= takeOver();
    await takeover;
    return real[step](id, content);
  }) as never;
  while (takeover === undefined) {
    const payload = `${accepted.length}`.repeat(5_000);
    await first.engine.propose(bytes(payload)).then(
      () => accepted.push(payload),
      () => {},
    );
  }
  const second = await takeover;
  await first.engine.stop();
  await second.engine.propose(bytes("last"));
  expect(second.application.reports).toEqual([]);
  const found = await payloadsAfterKill(directory);
  expect(found.slice(0, accepted.length)).toEqual(accepted);
  expect(found.slice(-2)).toEqual(["second", "last"]);
});

/** The directory of a process that was killed after it had accepted "a", "b" and "c". */
async function killedStore(): Promise<string> {
  useLimits({ aheadFileBytes: 524_288 });
  const directory = await makeDirectory();
  await proposeAll((await startEngine(directory)).engine, ["a", "b", "c"]);
  return copyOf(directory);
}

function writeAheadFileOf(directory: string): string {
  const paths = writeAheadFilesOf(directory);
  expect(paths.length).toBe(1);
  return paths[0] ?? "";
}

/** The format of the member's record, which released versions read first. */
async function formatOf(directory: string): Promise<number | undefined> {
  const root = open({ path: directory, noSubdir: false, overlappingSync: false, maxDbs: 4 });
  const member = root.openDB<Buffer, string>({ name: "member", encoding: "binary", useVersions: true });
  const format = member.get("claim")?.[0];
  await root.close();
  return format;
}

test("a flush that has held up the event loop is reported when it ends", async () => {
  useLimits({ diskCheckIntervalMs: 3_600_000 });
  let now = performance.now();
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now);
  onTestFinished(() => clock.mockRestore());
  const directory = await makeDirectory();
  let stallMs = 0;
  const disk = interruptedDisk(directory, (write) => {
    now += stallMs;
    return write();
  });
  const { engine, application } = await startEngine(directory, new Recorder(), disk);
  for (stallMs of [0, 4_000_000, 0]) await engine.propose(bytes("a"));
  const stalls = application.reports.filter(({ type }) => type === "storageStalls");
  expect(stalls).toEqual([{ type: "storageStalls", waitedMs: 4_000_000 }]);
});
