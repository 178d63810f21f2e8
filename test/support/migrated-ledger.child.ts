/** Fills a ledger, changes its version, and prints a line of JSON for each change: `GENERATED DIRECTORY PLAN`. */

import { join } from "node:path";
import { connect } from "hawser/client";
import { limits, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { type Passes, type ServiceDefinition, service } from "hawser/service";
import { servingOlder } from "../../verify/shared/batched-migrations.ts";
import type { AnyCodec, AnyTypes } from "./build-service.ts";
import type { LedgerPlan, LedgerStep } from "./migrated-ledger.ts";

type Types = AnyTypes<"entries">;
type Step = NonNullable<Passes<Types>["entries"]>;

const [generated = "", directory = "", json = ""] = process.argv.slice(2);
const { rowCount, noteLength = 30, changes, options }: LedgerPlan = JSON.parse(json);
const definition: ServiceDefinition<Types> = (await import(join(generated, "service.ts"))).definition;
const { clientCodec }: { clientCodec(version: number): AnyCodec } = await import(join(generated, "codec.ts"));

const addCurrency: Step = (row, { tables }) => tables.entries.put({ ...row, currency: "EUR" });
const steps: Record<LedgerStep, Step> = {
  addCurrency,
  readsRows: (row, context) => context.before.entries.has(0) && addCurrency(row, context),
  queuesJobs(entry, context) {
    for (let count = 0; count < 4; count++) context.work.inOrder("export", { type: "Export", entry });
    addCurrency(entry, context);
  },
  failsAtLastRow(row, context) {
    if (row["id"] === rowCount - 1) throw new Error("the last row fails");
    addCurrency(row, context);
  },
};
let step = addCurrency;
let calls = 0;
const entries: Step = (row, context) => {
  calls += 1;
  step(row, context);
};
const stateMachine = service(
  definition,
  {
    commands: {
      Put({ first, count, at }, { tables, version }) {
        for (let id = Number(first); id < Number(first) + Number(count); id++) {
          const mixed = Math.imul(id, 0x9e3779b1) >>> 0;
          const texts = {
            from: `account-${mixed % 10_000}`,
            ref: `${mixed}`.padEnd(36, "r"),
            note: "n".repeat(noteLength),
          };
          tables.entries.put({ id, at, ...texts, currency: version === 2 ? "EUR" : undefined });
        }
        return { type: "Done" };
      },
    },
    queries: { Get: ({ id }, { tables }) => ({ type: "Found", entry: tables.entries.get(id) }) },
    work: { Export: {} },
    migrations: { 2: { up: { entries }, down: {} } },
  },
  { oldestVersion: 1 },
);
Object.assign(limits, { stateHeapBytes: 8 * 2 ** 20 });
const place = { memberId: "a", address: "tcp://127.0.0.1:0", engine: lmdbEngine({ directory }) };
const server = await startServer({ ...place, stateMachine: servingOlder(stateMachine), onReport() {}, ...options });
await server.upgrade({ version: 1 });
const writer = await connect({ members: { a: server.address }, codec: clientCodec(1) });
const reader = await connect({ members: { a: server.address }, codec: clientCodec(2) });
let written = 0;
const putNext = () => {
  const first = written % rowCount;
  written += 100;
  return writer.submit({ type: "Put", first, count: 100, at: written });
};
while (written < rowCount) await putNext();

for (const { step: name = "addCurrency", hasLoad, ...upgrade } of changes) {
  step = steps[name];
  calls = 0;
  const writtenBefore = written;
  let isOver = false;
  const verdict = server
    .upgrade(upgrade)
    .then(() => "passed", String)
    .finally(() => {
      isOver = true;
    });
  while (hasLoad && !isOver) await putNext();
  const outcome = await verdict;
  const found = outcome === "passed" ? await reader.query({ type: "Get", id: 0 }) : undefined;
  const currency = Object(found?.["entry"]).currency ?? null;
  console.log(JSON.stringify({ outcome, calls, currency, rowsWritten: written - writtenBefore }));
}
await Promise.all([writer.close(), reader.close()]);
await server.stop();
