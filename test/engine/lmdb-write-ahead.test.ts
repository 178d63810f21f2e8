import { copyFileSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { open } from "lmdb";
import { describe, expect, test } from "vitest";
import { lmdbEngine } from "../../runtime/server/lmdb/index.ts";
import { LmdbStore } from "../../runtime/server/lmdb/lmdb-store.ts";
import { DirectoryDisk } from "../../runtime/server/lmdb/write-ahead-disk.ts";
import { type WriteAheadDisk, WriteAheadStore } from "../../runtime/server/lmdb/write-ahead-store.ts";
import { SingleMemberEngine } from "../../runtime/server/single-member-engine.ts";
import { Child } from "../support/child-process.ts";
import { makeDirectory, startEngine } from "./data-directory.ts";
import { bytes, Recorder, rejectionOf } from "./recorder.ts";

describe("the write-ahead files of a killed process", () => {
  test("have what the store lacks; a good stop puts everything into the store, in the released format", async () => {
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

  test("show that the store itself is lost", async () => {
    const directory = await killedStore();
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
    expect(readdirSync(directory)).not.toContain(path.slice(directory.length + 1));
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
  const proposed = Array.from({ length: 40 }, (_, number) => `${number} `.repeat(150_000));
  for (const payload of proposed) await engine.propose(bytes(payload));
  await engine.stop();
  const { payloads } = (await startEngine(directory)).application;
  expect(proposed.map((payload, position) => payload === payloads[position])).not.toContain(false);
});

test("an entry that is written while another process takes over is in the log, and nobody was told that it is not", async () => {
  const directory = await makeDirectory();
  const disk = new DirectoryDisk(directory);
  let second: Awaited<ReturnType<typeof startEngine>> | undefined;
  const interrupted: WriteAheadDisk = {
    directory,
    pathOf: (id) => disk.pathOf(id),
    read: (id) => disk.read(id),
    hasFiles: () => disk.hasFiles(),
    removeAllBut: (ids) => disk.removeAllBut(ids),
    async create(id, content) {
      const file = await disk.create(id, content);
      const write = async (record: Uint8Array, position: number) => {
        await file.write(record, position);
        if (position === 0) return;
        for (const name of readdirSync(directory)) if (name.endsWith(".sock")) rmSync(join(directory, name));
        second = await startEngine(directory);
      };
      return { write, close: () => file.close() };
    },
  };
  const first = new SingleMemberEngine(new WriteAheadStore(new LmdbStore(directory), interrupted));
  const application = new Recorder();
  await first.start(application);
  await first.propose(bytes("a"));
  expect(await rejectionOf(first.propose(bytes("b")))).toMatchObject({ code: "ERR_AMBIGUOUS_COMMIT", index: 2 });
  expect(application.fatalErrors).toMatchObject([{ code: "ERR_STORE_FAILED" }]);
  expect(second?.application.payloads).toEqual(["a", "b"]);
  expect(await second?.engine.propose(bytes("c"))).toEqual({ index: 3, term: 2 });
  await first.stop();
  await second?.engine.stop();
  expect((await startEngine(directory)).application.payloads).toEqual(["a", "b", "c"]);
});

/** The directory of a process that was killed after it had accepted "a", "b" and "c". */
async function killedStore(): Promise<string> {
  const directory = await makeDirectory();
  const child = new Child("engine/hold.child.ts", [directory]);
  await child.said("leads");
  for (const [position, payload] of ["a", "b", "c"].entries()) {
    child.tell(`propose ${payload}`);
    await child.said(`proposed ${position + 1}`);
  }
  await child.kill();
  return directory;
}

function writeAheadFileOf(directory: string): string {
  const names = readdirSync(directory).filter((name) => name.endsWith(".ahead"));
  expect(names.length).toBe(1);
  return join(directory, names[0] ?? "");
}

/** The format of the member's record, which released versions read first. */
async function formatOf(directory: string): Promise<number | undefined> {
  const root = open({ path: directory, noSubdir: false, overlappingSync: false, maxDbs: 4 });
  const member = root.openDB<Buffer, string>({ name: "member", encoding: "binary", useVersions: true });
  const format = member.get("claim")?.[0];
  await root.close();
  return format;
}
