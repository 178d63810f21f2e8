import { execFileSync } from "node:child_process";
import { cpSync, readdirSync, rmSync, statfsSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { describe, expect, onTestFinished, type TestContext, test, vi } from "vitest";
import { connect } from "../../runtime/client/index.ts";
import { limits } from "../../runtime/limits.ts";
import { type ServerReport, startServer } from "../../runtime/server/index.ts";
import type { ConsensusEngine } from "../../runtime/storage/engine/consensus.ts";
import { lmdbEngine } from "../../runtime/storage/engine/lmdb/index.ts";
import { Child } from "../support/child-process.ts";
import { eventually } from "../support/until.ts";
import { useLimits } from "../support/use-limits.ts";
import { copyOf, makeDirectory, startEngine, writeAheadFilesOf } from "./data-directory.ts";
import { bytes, Recorder, rejectionOf } from "./recorder.ts";

// Tests full disks.

describe("a disk that is full", () => {
  test("makes proposals fail, which are not in the log, until there is space again", async (context) => {
    const directory = await makeSmallDisk(context);
    const filler = fill(directory, 4_000_000);
    const { engine, application } = await startEngine(directory);
    const accepted = await proposeUntilRefused(engine, "before");
    expect(accepted.length).toBeGreaterThan(10);
    for (let attempt = 0; attempt < 3; attempt++) {
      const error = await rejectionOf(engine.propose(payloadOf("refused")));
      expect(error).toMatchObject({ code: "ERR_UNAVAILABLE" });
      expect(error.message).toMatch(/^the disk of .* is full: \d+ bytes are free, .*; free some space$/);
    }
    expect(await engine.readBarrier()).toEqual({ index: accepted.length });
    rmSync(filler);
    accepted.push(...(await proposeUntilRefused(engine, "after")));
    expect(application.fatalErrors).toEqual([]);
    await engine.stop();
    const again = await startEngine(directory);
    expect(again.application.payloads.map(nameOf)).toEqual(accepted);
  });

  test("becomes usable again by a snapshot, although the file does not shrink", async (context) => {
    const directory = await makeSmallDisk(context);
    const { engine } = await startEngine(directory);
    const accepted = await proposeUntilRefused(engine, "before");
    await engine.saveSnapshot(accepted.length, inTurn([bytes("state")]));
    const later = await proposeUntilRefused(engine, "after");
    expect(later.length).toBeGreaterThan(accepted.length / 4);
    await engine.saveSnapshot(accepted.length + later.length, inTurn([bytes("state")]));
    expect((await engine.propose(payloadOf("more"))).index).toBe(accepted.length + later.length + 1);
    await engine.stop();
    expect((await startEngine(directory)).application.payloads.map(nameOf)).toEqual(["state", "more"]);
  });

  test("has room to take the write-ahead files, even if each entry needs twice its length in the store", async (context) => {
    useLimits({
      aheadFileBytes: limits.aheadFileBytes / 8,
      diskReserveBytes: limits.diskReserveBytes / 8,
      transferBytesMax: 32_768,
    });
    const { engine } = await startEngine(await makeSmallDisk(context, "size=5632k"));
    while (
      await engine.propose(new Uint8Array(4_200)).then(
        () => true,
        () => false,
      )
    );
    await engine.saveSnapshot((await engine.readBarrier()).index, inTurn([bytes("state")]));
    await engine.propose(new Uint8Array(4_200));
  });

  test("becomes usable again and again, although the first snapshot uses up the reserve", async (context) => {
    const { engine } = await startEngine(await makeSmallDisk(context, "size=64m"));
    for (let round = 0; round < 3; round++) {
      const before = engine.committedIndex ?? 0;
      while (
        await engine.propose(new Uint8Array(500_000)).then(
          () => true,
          () => false,
        )
      );
      const { index } = await engine.readBarrier();
      expect(index).toBeGreaterThan(before + 10);
      await engine.saveSnapshot(index, inTurn(Array.from({ length: 9 }, () => new Uint8Array(950_000))));
    }
  });

  test("makes a snapshot fail and leaves the former one", async (context) => {
    const directory = await makeSmallDisk(context);
    const filler = fill(directory, 4_000_000);
    const { engine, application } = await startEngine(directory);
    await engine.propose(bytes("a"));
    await engine.propose(bytes("b"));
    await engine.readBarrier();
    await engine.saveSnapshot(1, inTurn([bytes("former")]));
    async function* endless(): AsyncIterable<Uint8Array> {
      for (;;) yield new Uint8Array(200_000);
    }
    expect(await rejectionOf(engine.saveSnapshot(2, endless()))).toMatchObject({ code: "ERR_UNAVAILABLE" });
    expect(application.fatalErrors).toEqual([]);
    rmSync(filler);
    expect(await engine.propose(bytes("c"))).toEqual({ index: 3, term: 1 });
    await engine.stop();
    const again = await startEngine(directory);
    expect(again.application.payloads).toEqual(["former", "b", "c"]);
  });

  test("lets a killed server start: its write-ahead files are written again where they are", async (context) => {
    const killed = await makeDirectory();
    await (await startEngine(killed)).engine.propose(bytes(`a ${"x".repeat(1_000_000)}`));
    const directory = await makeSmallDisk(context);
    cpSync(await copyOf(killed), directory, { recursive: true });
    const [path = ""] = writeAheadFilesOf(directory);
    utimesSync(path, 1, 1);
    const { bavail, bsize } = statfsSync(directory);
    const filler = fill(directory, bavail * bsize - 3_000_000);
    const { engine, application } = await startEngine(directory);
    expect(application.payloads.map(nameOf)).toEqual(["a"]);
    expect(statSync(path).mtimeMs).toBeGreaterThan(1_000);
    expect(await rejectionOf(engine.propose(bytes("b")))).toMatchObject({
      code: "ERR_UNAVAILABLE",
      isStorageFull: true,
    });
    expect(engine.figures?.()).toMatchObject({ isStorageFull: true });
    expect(application.reports).toMatchObject([{ type: "storageFillsUp" }]);
    rmSync(filler);
    await expect.poll(() => engine.figures?.()).toMatchObject({ isStorageFull: false });
    await engine.propose(bytes("c"));
    await engine.stop();
    expect((await startEngine(directory)).application.payloads.map(nameOf)).toEqual(["a", "c"]);
  });

  test("of names, which leaves no inode for a write-ahead file, takes commands all the same", async (context) => {
    const directory = await makeSmallDisk(context, "nr_inodes=4");
    const { engine, application } = await startEngine(directory);
    await engine.propose(bytes("a"));
    expect(readdirSync(directory).length).toBe(3);
    expect(application.reports.at(-1)).toMatchObject({ problem: expect.stringContaining("ENOSPC") });
    expect((await startEngine(await copyOf(directory))).application.payloads).toEqual(["a"]);
  });

  test("cannot hold a new store", async (context) => {
    const directory = await makeSmallDisk(context);
    fill(directory, 2 * limits.diskReserveBytes);
    const error = await rejectionOf(lmdbEngine({ directory: join(directory, "data") }).start(new Recorder()));
    expect(error).toMatchObject({ code: "ERR_DATA_DIRECTORY_UNUSABLE" });
    expect(error.message).toContain("ENOSPC; the disk is full: free some space");
  });
});

describe("a server whose log would fill the disk takes snapshots that are not due", () => {
  /** The state is the number of commands, and `stateBytes` of ballast. */
  async function serve(directory: string, stateBytes: number, engine = lmdbEngine({ directory })) {
    let count = 0;
    const reports: ServerReport[] = [];
    const server = await startServer({
      memberId: "a",
      address: "tcp://127.0.0.1:0",
      engine,
      snapshotBytes: 2 ** 30,
      onReport: (report) => reports.push(report),
      stateMachine: {
        apply: () => bytes(`${++count}`),
        query: () => bytes(`${count}`),
        *snapshot() {
          yield bytes(`${count}`);
          for (let done = 0; done < stateBytes; done += 500_000) yield new Uint8Array(500_000);
        },
        async restore(chunks) {
          for await (const chunk of chunks) if (chunk.length < 10) count = Number(Buffer.from(chunk).toString());
        },
      },
    });
    const client = await connect({ members: { a: server.address } });
    onTestFinished(() => client.disconnect().finally(() => server.stop()));
    return { server, client, reports };
  }

  test.for([0, 18_000_000])("in time for a state of %i bytes", async (stateBytes, context) => {
    const directory = await makeSmallDisk(context, "size=70m");
    const { client, reports } = await serve(directory, stateBytes);
    for (let count = 1; count <= 140; count++) {
      expect(Buffer.from(await client.submit(new Uint8Array(500_000))).toString()).toBe(`${count}`);
    }
    expect(reports.filter(({ type }) => type === "failed" || type === "snapshotFailed")).toEqual([]);
  });

  test("and lets commands wait, so that a late one still has room", async (context) => {
    const directory = await makeSmallDisk(context, "size=70m");
    const engine = lmdbEngine({ directory });
    const start = engine.start.bind(engine);
    let request = () => {};
    engine.start = (application) => {
      request = () => application.requestSnapshot?.();
      return start({ ...application, requestSnapshot: () => void delay(1_200).then(request) });
    };
    const { client, reports } = await serve(directory, 18_000_000, engine);
    for (let count = 1; count <= 160; count++) await client.submit(new Uint8Array(500_000), { timeoutMs: 20_000 });
    // Late requests can find that the state is stored already.
    const save = vi.spyOn(engine, "saveSnapshot");
    for (const count of [1, 2, 3, 4]) {
      // A snapshot that is still under way meets a request too, so the request is repeated.
      await eventually(() => {
        request();
        expect(save.mock.calls.length).toBeGreaterThanOrEqual(count);
      });
      await save.mock.results.at(-1)?.value;
    }
    expect(reports.filter(({ type }) => type === "failed" || type === "snapshotFailed")).toEqual([]);
  });

  test("also if the disk is full when it starts", async (context) => {
    const directory = await makeSmallDisk(context);
    // This server takes no snapshot at all, like one that is killed before it can.
    const engine = lmdbEngine({ directory });
    engine.saveSnapshot = () => Promise.reject(new Error("no snapshot"));
    const first = await serve(directory, 0, engine);
    let count = 0;
    const filling = (async () => {
      for (; ; count++) await first.client.submit(new Uint8Array(500_000));
    })().catch(() => {});
    await expect.poll(() => first.reports.map(({ type }) => type)).toContain("commitFailed");
    await first.client.disconnect();
    await filling;
    await first.server.stop();
    const { client } = await serve(directory, 0);
    for (let more = 1; more <= 40; more++) {
      expect(Buffer.from(await client.submit(new Uint8Array(500_000))).toString()).toBe(`${count + more}`);
    }
  });
});

test("a disk that fails otherwise ends the engine; what it refused is not in the log", async () => {
  const directory = await makeDirectory();
  // Files are limited to 5 MiB. To the store this looks like a broken disk, because there is free space but writes
  // fail. The write-ahead files are shorter, so the failure comes when the store takes their entries.
  const child = new Child("engine/hold.child.ts", [directory], 'ulimit -f 10240; exec "$@"');
  onTestFinished(() => child.kill());
  await child.said("leads");
  let accepted = 0;
  for (; accepted < 1000 && !child.lines.some((line) => line.startsWith("failed")); accepted++) {
    child.tell("fill 50000");
    await Promise.race([child.said(`proposed ${accepted + 1}`), child.said("failed")]);
  }
  accepted = child.lines.filter((line) => line.startsWith("proposed")).length;
  expect(accepted).toBeGreaterThan(2);
  expect(await child.said("failed")).toMatch(
    /^failed ERR_UNAVAILABLE cannot write to .*; check the disk, then restart the server$/,
  );
  expect(await child.said("fatal")).toMatch(/^fatal ERR_STORE_FAILED cannot write to /);
  // The engine closes its files after it has reported the failure. Once it has stopped, the directory is free although
  // the process lives.
  child.tell("stop");
  await child.said("stopped");
  const { application } = await startEngine(directory);
  expect(application.entries.length).toBe(accepted);
});

/**
 * A file system with 8 MB more than the reserve and two write-ahead files, unless `option` gives another size. Skips the
 * test if none can be mounted.
 */
async function makeSmallDisk(context: TestContext, option = "rw"): Promise<string> {
  const directory = await makeDirectory();
  const size = limits.diskReserveBytes + 2 * limits.aheadFileBytes + 8_000_000;
  try {
    execFileSync("mount", ["-t", "tmpfs", "-o", `size=${size},${option}`, "tmpfs", directory], { stdio: "pipe" });
  } catch (error) {
    context.skip(`no small disk can be mounted: ${error instanceof Error ? error.message : String(error)}`);
  }
  onTestFinished(() => void execFileSync("umount", ["--lazy", directory]));
  return directory;
}

/** Fills `length` bytes of the disk, or the rest of it. */
function fill(directory: string, length: number): string {
  const path = join(directory, "filler");
  try {
    writeFileSync(path, Buffer.alloc(length));
  } catch {
    // The disk is full, as intended.
  }
  return path;
}

/** Proposes payloads one after the other until one is refused. Returns the accepted ones. */
async function proposeUntilRefused(engine: ConsensusEngine, name: string): Promise<string[]> {
  const accepted: string[] = [];
  for (let number = 0; number < 1000; number++) {
    try {
      await engine.propose(payloadOf(`${name}-${number}`));
      accepted.push(`${name}-${number}`);
    } catch {
      return accepted;
    }
  }
  throw new Error("a thousand proposals do not fill this disk");
}

function payloadOf(name: string): Uint8Array {
  return bytes(`${name} ${"x".repeat(20_000)}`);
}

function nameOf(payload: string): string {
  return payload.split(" ")[0] ?? "";
}

async function* inTurn(chunks: readonly Uint8Array[]): AsyncIterable<Uint8Array> {
  yield* chunks;
}
