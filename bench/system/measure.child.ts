/** Measures one part in a process of its own, and prints a list of results as JSON: `measure.child.ts PART ITEMS`. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "hawser/client";
import { createServer, type Server, type ServerOptions, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { createMemoryTransport } from "hawser/transport/memory";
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
const stateStorage = part.endsWith("on disk") ? "disk" : "memory";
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

/** Deploys version 2 as an operator does. */
async function migrate(): Promise<readonly MigrationMeasurements[]> {
  const old = await start(1);
  const change = part.startsWith("new key") ? "new key" : "new field";
  await add(change === "new key" ? "Member" : "Fee", () => true);
  await old.snapshot();
  await old.stop();
  return [await startOf("no change", 1), await startOf(change, 2)];
}

async function startOf(change: MigrationMeasurements["change"], version: 1 | 2): Promise<MigrationMeasurements> {
  await using server = createServer(optionsOf(version));
  const began = performance.now();
  let turnMaxMs = 0;
  const cpuMs = await cpuMsOf(async () => {
    turnMaxMs = await longestPauseMs(async () => {
      await server.start();
      await using client = await connect(clientOptions);
      await client.submit({ type: "Add", kind: "Member", first: 0, count: 0 });
    });
  });
  const seconds = (performance.now() - began) / 1_000;
  // Code of the next version could not replay that command.
  if (version === 1) await server.snapshot();
  return { change, storage: stateStorage, rows: items, cpuSeconds: cpuMs / 1_000, seconds, turnMaxMs };
}

/** `hasArrived` says whether so many items are in their table. */
async function add(kind: Kind, hasArrived: (count: number) => boolean): Promise<void> {
  await using client = await connect(clientOptions);
  for (let first = 0; first < items; first += BATCH) {
    await client.submit({ type: "Add", kind, first, count: BATCH });
    while (!hasArrived(first + BATCH)) await sleep(1);
  }
}

function start(version: 1 | 2 = 2): Promise<Server> {
  return startServer(optionsOf(version));
}

function optionsOf(version: 1 | 2): ServerOptions {
  const quiet = { snapshotEntries: 1e9, snapshotBytes: 2 ** 40, snapshotAtStop: false, onReport() {} };
  const engine = lmdbEngine({ directory });
  return { memberId: "a", address, transport, engine, stateMachine: club(version), stateStorage, ...quiet };
}
