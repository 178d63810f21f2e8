/** A growing ledger with its state on disk, in memory and in PostgreSQL. See bench/README.md. */
import { chmodSync, mkdirSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { freePorts } from "../examples/cluster/etcd-process.ts";
import { removeWithThisProcess } from "../examples/owned-process.ts";
import { HawserLedger } from "./ledger/hawser.ts";
import { coldGetUs, measureReads, saturate, settle, steadily } from "./ledger/loads.ts";
import { postgresLedger } from "./ledger/postgres.ts";
import type { Ledger } from "./ledger/task.ts";
import { median } from "./measure.ts";
import { chosen, readOptions } from "./options.ts";
import { progress, report } from "./report.ts";
import type { GrownLedger, HawserFigures, SteadyLoad } from "./show/ledger.ts";

const options = readOptions({
  millions: "the sizes at which to measure; default 1,10",
  minutes: "how long the state on disk takes a steady rate at the last size; default 5. PostgreSQL takes at most 10",
  only: "some of disk, memory, postgres",
  "node-flags": "more flags for hawser's servers, such as --node-flags=--cpu-prof",
});
const sizes = (options.millions ?? (options.quick ? "0.2" : "1,10"))
  .split(",")
  .map((text) => Math.round(1e6 * Number(text)));
const minutes = Number(options.minutes ?? (options.quick ? 0.1 : 5));
const rounds = options.quick ? 1 : 3;
const turnMs = options.quick ? 3_000 : 10_000;
const root = mkdtempSync(join(tmpdir(), "hawser-ledger-"));
removeWithThisProcess(root);
// PostgreSQL may run as another user.
chmodSync(root, 0o711);

const stops: (() => Promise<unknown>)[] = [];
const ledgers = new Map<string, Ledger>();
const grown: GrownLedger[] = [];
const steady: SteadyLoad[] = [];
try {
  for (const kind of chosen(options.only, ["disk", "memory", "postgres"])) ledgers.set(kind, await open(kind));
  for (const rows of sizes) await measureAt(rows);
  for (const [kind, ledger] of minutes > 0 ? ledgers : []) {
    if (kind === "memory") continue;
    const load = await steadily(ledger, 2_000, kind === "disk" ? minutes : Math.min(minutes, 10));
    steady.push({ ...load, ...(ledger instanceof HawserLedger && { residentBytes: ledger.peakResidentBytes() }) });
    progress(JSON.stringify(steady.at(-1)));
  }
} finally {
  for (const stop of stops.reverse()) await stop();
}
report("ledger", { grown, steady });

async function open(storage: "disk" | "memory" | "postgres"): Promise<Ledger> {
  const directory = join(root, storage);
  const nodeFlags = options["node-flags"]?.split(" ") ?? [];
  mkdirSync(directory);
  if (storage === "postgres")
    return postgresLedger({ directory, shortKeyMs: undefined, nodeFlags, defer: (stop) => stops.push(stop) });
  const [port = 0] = await freePorts(1);
  const ledger = new HawserLedger({ storage, directory, port, nodeFlags });
  stops.push(() => ledger.stop());
  await ledger.start();
  return ledger;
}

async function measureAt(rows: number): Promise<void> {
  const parts = [];
  for (const [kind, ledger] of ledgers) {
    progress(`${ledger.name} grows to ${rows} rows`);
    await ledger.fill(rows - (await ledger.totals()).entries);
    await settle(ledger);
    parts.push({ kind, ledger, fileBytes: await ledger.fileBytes(), rates: [] as number[] });
  }
  progress("transfers");
  for (let round = 0; round < rounds; round++)
    for (const { ledger, rates } of parts) rates.push(await saturate(ledger, () => sleep(turnMs)));
  for (const { kind, ledger, fileBytes, rates } of parts) {
    const own = ledger instanceof HawserLedger ? await measureHawser(ledger, rows, kind === "disk") : undefined;
    grown.push({ name: ledger.name, rows, fileBytes, perSecond: median(rates), ...(own && { hawser: own }) });
    progress(JSON.stringify(grown.at(-1)));
  }
}

async function measureHawser(ledger: HawserLedger, rows: number, isOnDisk: boolean): Promise<HawserFigures> {
  const reads = await measureReads(ledger, rows, turnMs / 10);
  const residentBytes = ledger.peakResidentBytes();
  await ledger.stop();
  const startSeconds = await ledger.start();
  await settle(ledger);
  if (!isOnDisk) return { ...reads, residentBytes, startSeconds };
  let killSeconds = 0;
  for (let round = 0; round < rounds; round++) {
    await saturate(ledger, async () => {
      await sleep(turnMs * (0.2 + 0.3 * Math.random()));
      await ledger.kill();
      killSeconds = Math.max(killSeconds, await ledger.start());
    });
  }
  return { ...reads, residentBytes, startSeconds, killSeconds, coldGetUs: await coldGetUs(ledger, rows) };
}
