import { type ConsensusEngine, type ServerReport, type StateMachine, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { memoryEngine } from "hawser/server/memory";
import { afterEach, expect, test } from "vitest";
import { limits } from "../../runtime/limits.ts";
import { newDirectory } from "../support/directories.ts";
import { Notebook } from "../support/notebook.ts";
import { open, serve, submit } from "./scenarios/stage.ts";

const { snapshotAheadBytesMax, snapshotBytes, snapshotEntries, snapshotStretchBytes } = limits;
const usual = { snapshotAheadBytesMax, snapshotBytes, snapshotEntries, snapshotStretchBytes };
afterEach(() => void Object.assign(limits, usual));

/** A notebook that gives a view of itself. */
class ViewedNotebook extends Notebook {
  snapshotView(): Iterable<Uint8Array> {
    return [...this.notes].map((note) => Buffer.from(note));
  }
}

/** An engine that stores only the first chunks of a snapshot, until `goOn` is called. */
class PausedSnapshots {
  readonly engine: ConsensusEngine;
  readonly saved: Promise<void>[] = [];
  goOn = () => {};
  readonly #mayGoOn = new Promise<void>((resolve) => {
    this.goOn = resolve;
  });

  constructor(engine: ConsensusEngine, chunkCount: number) {
    const mayGoOn = this.#mayGoOn;
    async function* paused(chunks: AsyncIterable<Uint8Array>) {
      let count = 0;
      for await (const chunk of chunks) {
        if (count === chunkCount) await mayGoOn;
        count += 1;
        yield chunk;
      }
    }
    this.engine = {
      get leadership() {
        return engine.leadership;
      },
      start: (application) => engine.start(application),
      propose: (payload) => engine.propose(payload),
      readBarrier: () => engine.readBarrier(),
      saveSnapshot: (index, chunks) => {
        const saved = engine.saveSnapshot(index, paused(chunks));
        this.saved.push(saved);
        return saved;
      },
      stop: () => engine.stop(),
    };
  }
}

const byEntries = { snapshotEntries: 3, snapshotStretchBytes: 5_000 };
const byBytes = { snapshotBytes: 25_000 };

test.each([
  { stateBytes: 0, limits: byEntries, options: {}, entries: 3 },
  { stateBytes: 25_000, limits: byEntries, options: {}, entries: 16 },
  { stateBytes: 900_000, limits: byEntries, options: {}, entries: 300 },
  { stateBytes: 900_000, limits: byEntries, options: { snapshotEntries: 3 }, entries: 3 },
  { stateBytes: 0, limits: byBytes, options: {}, entries: 3 },
  { stateBytes: 95_000, limits: byBytes, options: {}, entries: 10 },
  { stateBytes: 95_000, limits: byBytes, options: byBytes, entries: 3 },
])("a state of $stateBytes bytes with $limits and $options is stored every $entries entries", async (row) => {
  Object.assign(limits, row.limits);
  let commands = 0;
  const storedAt: number[] = [];
  const stateMachine: StateMachine = {
    apply: () => Buffer.from(String(++commands)),
    query: () => new Uint8Array(),
    snapshot() {
      storedAt.push(commands);
      return [new Uint8Array(row.stateBytes)];
    },
    async restore() {},
  };
  const server = await serve({ engine: memoryEngine(), stateMachine, ...row.options });
  const client = await open(server.address);
  await submit(client, "first");
  await server.snapshot();
  while (storedAt.length < 2) await submit(client, "x".repeat(10_000));
  expect(storedAt).toEqual([1, 1 + row.entries]);
});

test("commands are applied while a view is stored, and the snapshot has the state of its moment", async () => {
  const directory = newDirectory();
  const { engine, saved, goOn } = new PausedSnapshots(lmdbEngine({ directory }), 0);
  const notebook = new ViewedNotebook();
  const server = await serve({ engine, stateMachine: notebook, snapshotEntries: 5 });
  const client = await open(server.address);
  for (let count = 1; count <= 30; count++) expect(await submit(client, `add ${count}`)).toBe(String(count));
  expect(saved.length).toBe(1);
  goOn();
  await saved[0];
  expect(await submit(client, "add 31")).toBe("31");
  await client.close();
  await server.stop();

  const restored = new Notebook();
  await serve({ engine: lmdbEngine({ directory }), stateMachine: restored });
  expect(restored.notes).toEqual(notebook.notes);
});

test("the event loop goes on while a view is read that takes long to encode", async () => {
  let turns = 0;
  const turnsAtChunks = new Set<number>();
  function* slowChunks(): Generator<Uint8Array> {
    for (let count = 0; count < 10; count++) {
      setImmediate(() => turns++);
      turnsAtChunks.add(turns);
      for (const until = performance.now() + 2; performance.now() < until;);
      yield new Uint8Array(limits.snapshotChunkBytesMax / 2);
    }
  }
  const server = await serve({ stateMachine: Object.assign(new Notebook(), { snapshotView: () => slowChunks() }) });
  await submit(await open(server.address), "add 1");
  await server.snapshot();
  expect(turnsAtChunks.size).toBeGreaterThan(5);
});

test("the event loop goes on within one chunk of a snapshot, so that no command waits for a whole one", async () => {
  let turns = 0;
  const turnsAtRows = new Set<number>();
  function* slowRows(): Generator<Uint8Array> {
    for (let count = 0; count < 10; count++) {
      setImmediate(() => turns++);
      turnsAtRows.add(turns);
      for (const until = performance.now() + 5; performance.now() < until;);
      yield new Uint8Array(limits.snapshotChunkBytesMax / 12);
    }
  }
  const server = await serve({ stateMachine: Object.assign(new Notebook(), { snapshotView: () => slowRows() }) });
  await submit(await open(server.address), "add 1");
  await server.snapshot();
  expect(turnsAtRows.size).toBe(10);
});

test("without a view, commands wait for the disk only if the state is longer than what is read ahead", async () => {
  const { engine, saved, goOn } = new PausedSnapshots(memoryEngine(), 0);
  const server = await serve({ engine, snapshotEntries: 5 });
  const client = await open(server.address);
  for (let count = 1; count <= 20; count++) expect(await submit(client, `add ${count}`)).toBe(String(count));
  expect(saved.length).toBe(1);
  goOn();

  Object.assign(limits, { snapshotAheadBytesMax: 0 });
  const long = new PausedSnapshots(memoryEngine(), 1);
  const second = await open((await serve({ engine: long.engine, snapshotEntries: 5 })).address);
  const big = "x".repeat(limits.snapshotChunkBytesMax);
  while (long.saved.length === 0) await submit(second, `add ${big}`);
  const late = submit(second, "add late").then(() => "answered");
  expect(await Promise.race([late, new Promise((resolve) => setTimeout(resolve, 100, "waiting"))])).toBe("waiting");
  long.goOn();
  expect(await late).toBe("answered");
});

test("a view that cannot be taken is reported, and commands go on", async () => {
  const reports: ServerReport[] = [];
  const onReport = (report: ServerReport) => void reports.push(report);
  const mistakes: Partial<StateMachine>[] = [
    {
      snapshotView() {
        throw new Error("there is no view");
      },
    },
    { snapshotView: (async () => []) as never },
  ];
  for (const mistake of mistakes) {
    const stateMachine = Object.assign(new Notebook(), mistake);
    const client = await open((await serve({ stateMachine, snapshotEntries: 2, onReport })).address);
    for (let count = 1; count <= 3; count++) expect(await submit(client, `add ${count}`)).toBe(String(count));
  }
  const errors = reports.flatMap((report) => (report.type === "snapshotFailed" ? [String(report.error)] : []));
  expect(errors).toContain("Error: there is no view");
  expect(errors).toContain("TypeError: snapshotView must not be async: the state machine returned a promise");
});

test("a view that would be taken too late is refused at the start", async () => {
  class Late extends Notebook {
    *snapshotView() {
      yield* this.snapshot();
    }
  }
  const options = { memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine(), stateMachine: new Late() };
  await expect(startServer(options)).rejects.toThrow("snapshotView() of stateMachine is a generator method");
});
