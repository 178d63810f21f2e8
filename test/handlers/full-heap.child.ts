/** Fills the heap of a service, and prints the outcomes of queries over its whole table. */
import { connect } from "hawser/client";
import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { InterruptionPolicy } from "../../runtime/protocol/member/stuck-calls.ts";
import { collectGarbage, heapLimitBytes, heapUsedBytes } from "../../runtime/shared/shell/heap-gauge.ts";
import { built, Probe, type Untyped } from "./probe.ts";

// The watchdog does not interrupt the queries of a busy handler, so only the count of rows protects them.
InterruptionPolicy.prototype.covers = () => false;
const probe = new Probe(undefined, { "queries.Ask": { rowsRead: 2 ** 30, bytesRead: 2 ** 40 } });
const engine = lmdbEngine({ directory: process.argv[2] as string });
const address = "tcp://127.0.0.1:0";
const server = await startServer({ memberId: "a", address, engine, stateMachine: probe.service(), onReport() {} });
const client = await connect({ members: { a: server.address }, codec: built.clientCodec() });

const fullness = ({ bytes = 0, bytesMax = 1 } = {}) => bytes / bytesMax;
for (let from = 0; fullness(server.serviceStatus().heap) < 0.85; from += 500)
  await client.submit({ type: "Fill", from, count: 500, text: "x".repeat(100) });

// The leader refuses rows before they fill this much, so the program's own objects take the rest.
collectGarbage("major");
const missingBytes = Number(process.argv[3]) * heapLimitBytes() - heapUsedBytes();
Reflect.set(
  globalThis,
  "ballast",
  Array.from({ length: missingBytes / 8_000 }, () => new Array(1_000).fill(0)),
);

const queries: Record<string, (items: Untyped) => unknown> = {
  range: (items) => Array.from({ length: 9 }, () => items.range()).length,
  get(items) {
    const rows: unknown[] = [];
    while (rows.length < 9 * items.size) rows.push(items.get(rows.length % items.size));
    return rows.length;
  },
  spread: (items) => Array.from({ length: 9 }, () => [...items.iterate()]).length,
  iterate(items) {
    let length = 0;
    for (let round = 0; round < 9; round++) for (const { text } of items.iterate()) length += text.length;
    return length === 900 * items.size;
  },
  // These rows take about a twentieth of the heap.
  fitting: (items) => items.range({ limit: Math.floor(heapLimitBytes() / 3_500) }).length > 0,
  small: (items) => items.range({ limit: 5_000 }).length,
};
const outcomes: Record<string, unknown> = {};
probe.path = "queries.Ask";
for (const [name, query] of Object.entries(queries)) {
  probe.action = ({ tables }) => query(tables.items);
  outcomes[name] = await client.query({ type: "Ask" }).then(
    (answer) => answer["text"],
    (error) => error.message,
  );
}
console.log(JSON.stringify(outcomes));
await client.close();
await server.stop();
