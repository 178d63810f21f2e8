/**
 * Fills a store of the service `wallet`, and records its content:
 *
 *     write-wallet.child.ts stopped|killed|backup|archive|disk-stopped|disk-killed DIRECTORY
 *
 * Monday runs in release 1, and two skipped commands follow. After a snapshot come an upgrade, its rollback and another
 * upgrade, each with a day of calls. `test/released/README.md` explains how to run it.
 */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { limits } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { until } from "../courier/depot.ts";
import type { Payment } from "./generated/types.ts";
import { type Bank, openBank, type WalletContent } from "./wallet.ts";

const [kind = "", directory = ""] = process.argv.slice(2);
const isKilled = kind.endsWith("killed");
const scratch = mkdtempSync(join(tmpdir(), "hawser-wallet-"));
const data = kind === "backup" || kind === "archive" ? scratch : directory;
const options = {
  stateStorage: kind.startsWith("disk") ? "disk" : "memory",
  continuousBackup: kind === "archive" ? { to: join(directory, "archive") } : undefined,
} as const;
const keys: Record<string, Payment> = {};
mkdirSync(directory, { recursive: true });
// An upgrade and a rollback take several entries.
Object.assign(limits, { rowsRewrittenPerEntryMax: 2 });

const first = await openBank({ ...options, engine: lmdbEngine({ directory: data }) });
await changeTo(first, 1);
await busyDay(first, "monday");
await first[Symbol.asyncDispose]();
for (const key of ["cleared", "skipped"]) {
  const args = [...process.execArgv, join(import.meta.dirname, "spin.child.ts"), data, key, JSON.stringify(options)];
  if (spawnSync(process.execPath, args, { stdio: "inherit" }).signal !== "SIGKILL") throw new Error("no call is stuck");
}

const engine = lmdbEngine({ directory: data });
const bank = await openBank({ ...options, engine });
await bank.server.snapshot();
// Clearing a call and changing the version store a snapshot, which would replace the log.
if (isKilled) engine.saveSnapshot = () => Promise.reject(new Error("no snapshot today"));
await bank.order(`clear-skipped?up-to=${(await bank.look()).skipped[0]?.index}`).catch(ignoreMissingSnapshot);
for (const [day, version] of Object.entries({ tuesday: 2, wednesday: 1, thursday: 2 })) {
  await changeTo(bank, version);
  await busyDay(bank, day);
}
// An idle leader writes the check of its last entry, and ships it.
await delay(2_000);

const content: WalletContent = { ...(await bank.look()), atUnixMs: Date.now(), keys };
writeFileSync(join(directory, "content.json"), `${JSON.stringify(content, undefined, 2)}\n`);
if (kind === "backup") writeFileSync(join(directory, "backup"), await buffer(bank.server.backup()));
if (!isKilled) await bank[Symbol.asyncDispose]();
rmSync(scratch, { recursive: true });
if (isKilled) process.kill(process.pid, "SIGKILL");

/** Leaves payments with keys, their paused jobs, and a session that has a stored refusal. */
async function busyDay({ connect, order }: Bank, day: string): Promise<void> {
  const client = await connect({ sessionTimeoutMs: 3_600_000 });
  await order("jobs/resume", "Transfer");
  await order("jobs/pause", "Transfer");
  // On disk, wide characters and long keys have encodings of their own.
  for (const [number, payee] of [day, `ÿ€😀 ${day}`, `${"long ".repeat(190)}${day}`].entries()) {
    const idempotencyKey = `${day} ${number}`;
    const cents = 1_999 - number * 1_000;
    const { id, token } = await client.pay({ payee, cents }, { idempotencyKey });
    keys[idempotencyKey] = { id, payee, cents, token };
    await client.note({ text: payee });
  }
  // The first call uses its whole budget, and the second exceeds it.
  await client.scan({ reads: 9 });
  await client.scan({ reads: 10 }).catch(() => {});
  await client.$client.disconnect();
}

async function changeTo({ server }: Bank, version: number): Promise<void> {
  await server.upgrade({ version }).catch(ignoreMissingSnapshot);
  await until(() => !server.status().isRewriting);
}

function ignoreMissingSnapshot(error: Error): void {
  if (!error.message.includes("no snapshot today")) throw error;
}
