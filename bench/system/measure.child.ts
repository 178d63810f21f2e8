/** Measures one part in a process of its own, and prints a list of results as JSON: `measure.child.ts PART ITEMS`. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "hawser/client";
import { type Server, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { createMemoryTransport } from "hawser/transport/memory";
import { percentile } from "../measure.ts";
import type { MigrationMeasurements, RetainedMeasurements } from "../show/system.ts";
import { cpuMsOf, heapBytes, longestPauseMs } from "../turns.ts";
import { club } from "./club.ts";
import { clientCodec } from "./generated/codec.ts";
import type { Kind } from "./generated/messages.ts";

const BATCH = 1_000;
const KINDS = {
  "queued jobs": ["QueuedJob", "queuedJobs"],
  "failed jobs": ["Job", "failedJobs"],
  "failed timers": ["Timer", "failedTimers"],
  "repeating timers": ["Schedule", "repeatingTimers"],
} as const;

const [part = "", itemsText] = process.argv.slice(2);
const items = Number(itemsText);
const directory = mkdtempSync(join(tmpdir(), "hawser-bench-"));
const transport = createMemoryTransport();
const address = "memory://club";
const clientOptions = { members: { a: address }, transport, codec: clientCodec(1) };

try {
  console.log(JSON.stringify(part in KINDS ? [await keep(part as keyof typeof KINDS)] : await migrate()));
} finally {
  rmSync(directory, { recursive: true });
}

async function keep(what: keyof typeof KINDS): Promise<RetainedMeasurements> {
  const [kind, metric] = KINDS[what];
  const server = await start();
  const work = { Mail: () => Promise.reject(new Error("the provider is down")) };
  const worker = kind === "Job" ? await connect({ ...clientOptions, jobs: work, jobConcurrency: BATCH }) : undefined;
  const emptyBytes = heapBytes();
  // The first job of an ordered queue is not in the table of queued jobs, so one row may be missing.
  const addMs = await cpuMsOf(() =>
    add(kind, (count) => (server.serviceStatus().systemTables?.[metric] ?? 0) >= count - 1),
  );
  const bytes = heapBytes() - emptyBytes;
  await worker?.close();
  await server.snapshot();
  await server.stop();
  const restartMs = await cpuMsOf(async () => (await start()).stop());
  return {
    what,
    items,
    addUs: (addMs * 1_000) / items,
    heapBytes: bytes / items,
    restartUs: (restartMs * 1_000) / items,
  };
}

async function migrate(): Promise<readonly MigrationMeasurements[]> {
  await using server = await start();
  await server.upgrade({ version: 1 });
  await add("Member", () => true);
  return [await change(server, 2), ...(part === "rollback" ? [await change(server, 1)] : [])];
}

async function change(server: Server, version: number): Promise<MigrationMeasurements> {
  await using client = await connect(clientOptions);
  const waits: number[] = [];
  const began = performance.now();
  let isChanging = true;
  const changing = longestPauseMs(() => server.upgrade({ version })).finally(() => {
    isChanging = false;
  });
  while (isChanging) {
    const sentAt = performance.now();
    await client.submit({ type: "Raise" });
    waits.push(performance.now() - sentAt);
    await sleep(2);
  }
  return {
    way: version === 2 ? "forwards" : "back",
    rows: items,
    seconds: (performance.now() - began) / 1_000,
    waitP99Ms: percentile(waits, 0.99),
    waitMaxMs: Math.max(...waits),
    turnMaxMs: await changing,
  };
}

/** `hasArrived` says whether so many items are in their table. */
async function add(kind: Kind, hasArrived: (count: number) => boolean): Promise<void> {
  await using client = await connect(clientOptions);
  for (let first = 0; first < items; first += BATCH) {
    await client.submit({ type: "Add", kind, first, count: BATCH });
    while (!hasArrived(first + BATCH)) await sleep(1);
  }
}

async function start(): Promise<Server> {
  const quiet = { snapshotEntries: 1e9, snapshotBytes: 2 ** 40, snapshotAtStop: false, onReport() {} };
  const engine = lmdbEngine({ directory });
  return startServer({ memberId: "a", address, transport, engine, stateMachine: club(), ...quiet });
}
