/** Fills the heap of a service without `strict`, and prints the outcomes of queries over its whole table. */
import { connect } from "hawser/client";
import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { built, Probe, type Untyped } from "./probe.ts";

const probe = new Probe(undefined);
const engine = lmdbEngine({ directory: process.argv[2] as string });
const address = "tcp://127.0.0.1:0";
const server = await startServer({ memberId: "a", address, engine, stateMachine: probe.service(), onReport() {} });
const client = await connect({ members: { a: server.address }, codec: built.clientCodec() });

const fullness = ({ bytes = 0, bytesMax = 1 } = {}) => bytes / bytesMax;
for (let from = 0; fullness(server.serviceStatus().heap) < 0.85; from += 500)
  await client.submit({ type: "Fill", from, count: 500, text: "x".repeat(100) });

const queries: Record<string, (items: Untyped) => unknown> = {
  range: (items) => Array.from({ length: 9 }, () => items.range()).length,
  get: (items) => Array.from({ length: 9 * items.size }, (_, number) => items.get(number % items.size)).length,
  spread: (items) => Array.from({ length: 9 }, () => [...items.iterate()]).length,
  iterate(items) {
    let length = 0;
    for (let round = 0; round < 9; round++) for (const { text } of items.iterate()) length += text.length;
    return length === 900 * items.size;
  },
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
