/** Measures one kind of state in a process of its own, and prints the results as JSON: `measure.child.ts KIND ROWS`. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "hawser/client";
import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { createMemoryTransport } from "hawser/transport/memory";
import { percentile } from "../measure.ts";
import type { OrdersMeasurements } from "../show/tables.ts";
import { cpuMsOf, heapBytes, longestPauseMs } from "../turns.ts";
import { clientCodec } from "./generated/codec.ts";
import type { Order } from "./generated/messages.ts";
import { machines } from "./machines.ts";

const BATCH = 1_000;
const COMMANDS = 50_000;

const [kind = "", rowsText] = process.argv.slice(2);
const rows = Number(rowsText);
const directory = mkdtempSync(join(tmpdir(), "hawser-bench-"));
const transport = createMemoryTransport();
const address = "memory://orders";

try {
  const measurements = await measureRunning();
  const restartMs = await cpuMsOf(async () => (await start()).stop());
  console.log(JSON.stringify({ state: kind, rows, ...measurements, restartMs } satisfies OrdersMeasurements));
} finally {
  rmSync(directory, { recursive: true });
}

async function measureRunning(): Promise<Omit<OrdersMeasurements, "state" | "rows" | "restartMs">> {
  await using server = await start();
  await using client = await connect({ members: { a: address }, transport, codec: clientCodec(1) });
  const emptyBytes = heapBytes();
  for (let first = 0; first < rows; first += BATCH) {
    await client.submit({ type: "Add", orders: Array.from({ length: BATCH }, (_, next) => orderOf(first + next)) });
  }
  const memoryBytes = heapBytes() - emptyBytes;
  const pay = async () => {
    for (let first = 0; first < COMMANDS; first += BATCH) {
      const ids = Array.from({ length: BATCH }, (_, next) => ((first + next) * 7_919) % rows);
      await Promise.all(ids.map((id) => client.submit({ type: "Pay", id })));
    }
  };
  await pay();
  const commandsMs = await cpuMsOf(pay);
  const longestMs: number[] = [];
  for (let round = 0; round < 3; round++) {
    await client.submit({ type: "Pay", id: round });
    longestMs.push(await longestPauseMs(() => server.snapshot()));
  }
  await client.submit({ type: "Pay", id: 0 });
  return {
    heapBytes: memoryBytes,
    commandUs: (commandsMs * 1_000) / COMMANDS,
    pauseMs: percentile(longestMs, 0.5),
    snapshotMs: await cpuMsOf(() => server.snapshot()),
  };
}

function start(): ReturnType<typeof startServer> {
  const stateMachine = machines[kind]?.();
  if (stateMachine === undefined) throw new Error(`there is no state "${kind}"`);
  const noSnapshots = { snapshotEntries: 1e9, snapshotBytes: 2 ** 40, snapshotAtStop: false, onReport() {} };
  return startServer({
    memberId: "a",
    address,
    transport,
    engine: lmdbEngine({ directory }),
    stateMachine,
    ...noSnapshots,
  });
}

function orderOf(id: number): Order {
  const user = `customer-${(id * 7_919) % 100_003}`;
  return { id, user, seat: `R${id % 40}-${id % 97}`, price: 4_500, at: 1_767_225_600_000 + id, isPaid: false };
}
