/**
 * Fills a store of the service `billing`, and records its content:
 *
 *     write-billing.child.ts stopped|killed|backup|archive DIRECTORY
 *
 * Monday ends with a snapshot. Tuesday does the same again in a copy of that store, runs the migration and rolls it back, calls
 * a second one off, and ends in a third that has stalled. `test/released/README.md` explains how to run it.
 */
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { limits } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { until } from "../courier/depot.ts";
import { type BillingContent, type Office, openOffice } from "./billing.ts";

const [kind = "", directory = ""] = process.argv.slice(2);
const scratch = mkdtempSync(join(tmpdir(), "hawser-billing-"));
const data = kind === "stopped" || kind === "killed" ? directory : join(scratch, "copy");
const keys: Record<string, number> = {};
mkdirSync(directory, { recursive: true });
// A migration takes several entries.
Object.assign(limits, { rowsRewrittenPerEntryMax: 2 });

const first = await openOffice({ engine: lmdbEngine({ directory: join(scratch, "original") }) });
await first.server.upgrade({ version: 1 });
await busyDay(first, "monday", 1e3);
await first[Symbol.asyncDispose]();
cpSync(join(scratch, "original"), data, { recursive: true });

const engine = lmdbEngine({ directory: data });
// A change of the version stores a snapshot, which would replace the log.
if (kind === "killed") engine.saveSnapshot = () => Promise.reject(new Error("no snapshot today"));
const continuousBackup = kind === "archive" ? { to: join(directory, "archive") } : undefined;
const office = await openOffice({ engine, continuousBackup });
await busyDay(office, "tuesday", 1e9);

await stall("noon", 1);
await office.order("rows/delete?table=events", ["stall"]);
await office.order(
  "timers/retry",
  ...(await office.look()).timers.flatMap(({ name, state }) => (state === "failed" ? name : [])),
);
await until(() => !office.server.status().isRewriting);
await changeTo(1);
await stall("evening", 2);
await changeTo(1);

const before = await stall("night", 3);
// An idle leader writes the check of its last entry, and ships it.
await delay(2_000);

const content: BillingContent = { ...(await office.look()), atUnixMs: Date.now(), keys, ...before };
writeFileSync(join(directory, "content.json"), `${JSON.stringify(content, undefined, 2)}\n`);
if (kind === "backup") writeFileSync(join(directory, "backup"), await buffer(office.server.backup()));
if (kind !== "killed") await office[Symbol.asyncDispose]();
rmSync(scratch, { recursive: true });
if (kind === "killed") process.kill(process.pid, "SIGKILL");
process.exit(); // Otherwise the last client would search for its server for ever.

/** Leaves an imported row, a key, a job that has timed out, the parts of a split job, and a combined job that has failed. */
async function busyDay({ connect, order, look }: Office, day: string, importedId: number): Promise<void> {
  await order("rows/put?table=invoices", { id: importedId, cents: 7, status: "Paid" });
  const client = await connect();
  keys[day] = (await client.bill({ cents: 0 }, { idempotencyKey: day })).id;
  for (const line of ["split", "joined"])
    await client.publish({ line: `${line} ${day}`, texts: ["a", "b", "c"].map((text) => `${line} ${day} ${text}`) });
  const worker = await connect({
    jobs: {
      Charge: () => delay(500, {}),
      Export: ({ texts }) => (texts[0]?.endsWith(" a") ? {} : Promise.reject(new Error("refused"))),
    },
  });
  await until(async () => (await look()).jobs.every(({ state }) => ["failed", "handled", "queued"].includes(state)));
  await worker.$client.close();
  const failed = (await look()).jobs.filter(({ state }) => state === "failed").map(({ workId }) => workId);
  await order("jobs/split", failed.toSorted((a, b) => a - b).at(-2));
  await client.$client.close();
}

/** Begins a migration that stalls, and lets a timer, a session and a job wait for it. Returns the list from before. */
async function stall(name: string, id: number): Promise<Pick<BillingContent, "invoices" | "cursor">> {
  const client = await office.connect({ sessionTimeoutMs: 3_600_000 });
  keys[name] = (await client.bill({ cents: 100 }, { idempotencyKey: name })).id;
  const { rows: invoices } = await client.invoices({});
  const { next: cursor = "" } = await client.invoices({ limit: 1 });
  await office.order("rows/put?table=events", { text: "stall", times: 1 });
  await changeTo(2);
  await client.remind({ id: id + 100 });
  const worker = await office.connect({ capabilities: { name }, jobs: { Charge: () => ({}) } });
  await until(async () => (await office.look()).jobs.some(({ waitsForMigration }) => waitsForMigration));
  await worker.$client.drain();
  return { invoices, cursor };
}

/** Returns when the migration has ended or stalled. */
async function changeTo(version: number): Promise<void> {
  await office.server.upgrade({ version }).catch((error: Error) => {
    if (!/the migration stalls|no snapshot today/.test(error.message)) throw error;
  });
}
