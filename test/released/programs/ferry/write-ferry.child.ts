/**
 * Fills a store of the service `ferry`, and records its content:
 *
 *     write-ferry.child.ts stopped|killed|backup|archive|disk-stopped|disk-killed DIRECTORY
 *
 * Each day is an epoch. Monday and Tuesday run in release 1. A snapshot is stored while the rows await their
 * conversion. The clock is behind on Thursday, and right again on Friday. `test/released/README.md` explains how to run it.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { setTimeout as delay, setImmediate as nextTurn } from "node:timers/promises";
import { limits } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { until } from "../courier/depot.ts";
import { type FerryContent, OWNER, openPier } from "./ferry.ts";
import type { Ticket } from "./generated/types.ts";

const [kind = "", directory = ""] = process.argv.slice(2);
const isKilled = kind.endsWith("killed");
const scratch = mkdtempSync(join(tmpdir(), "hawser-ferry-"));
const tickets: Ticket[] = [];
const workKeys: Record<number, string | undefined> = {};
const { now } = Date;
let clockOffsetMs = 0;
Date.now = () => now() + clockOffsetMs;
mkdirSync(directory, { recursive: true });
// The upgrade takes several entries.
Object.assign(limits, { rowsRewrittenPerEntryMax: 1 });

const engine = lmdbEngine({ directory: kind === "backup" || kind === "archive" ? scratch : directory });
const pier = await openPier({
  engine,
  stateStorage: kind.startsWith("disk") ? "disk" : "memory",
  continuousBackup: kind === "archive" ? { to: join(directory, "archive"), owner: OWNER } : undefined,
});
await pier.server.upgrade({ version: 1 });
await busyDay("monday", 0);
await busyDay("tuesday", 60_000);
await upgradeWithEarlySnapshot();
await busyDay("wednesday", 120_000);
await busyDay("thursday", -3_600_000);
await busyDay("friday", 180_000);
// An idle leader writes the check of its last entry, and ships it.
await delay(2_000);

const content: FerryContent = { ...(await pier.look()), atUnixMs: Date.now(), tickets, workKeys };
writeFileSync(join(directory, "content.json"), `${JSON.stringify(content, undefined, 2)}\n`);
if (kind === "backup") writeFileSync(join(directory, "backup"), await buffer(pier.server.backup()));
if (!isKilled) await pier[Symbol.asyncDispose]();
rmSync(scratch, { recursive: true });
if (isKilled) process.kill(process.pid, "SIGKILL");

/** Leaves three tickets. The job of the last one has had an invalid result, and the others wait for their next attempt. */
async function busyDay(day: string, offsetMs: number): Promise<void> {
  clockOffsetMs = offsetMs;
  const client = await pier.connect();
  for (const cents of [1_999, 7, 0]) {
    const { id, seat } = await client.book({ day, cents });
    tickets.push({ id, seat, day, cents });
  }
  await client.$client.close();
  const started = new Set<number>();
  const worker = await pier.connect({
    jobs: {
      Print({ ticket }, { workKey }) {
        started.add(ticket);
        if (ticket === tickets.at(-1)?.id) return { copies: 0 };
        workKeys[ticket] = workKey;
        throw new Error("out of paper");
      },
    },
  });
  await until(() => tickets.slice(-3).every(({ id }) => started.has(id)));
  await worker.$client.drain();
}

async function upgradeWithEarlySnapshot(): Promise<void> {
  const { server } = pier;
  const upgraded = server.upgrade({ version: 2 }).catch((error: Error) => {
    if (!error.message.includes("no snapshot today")) throw error;
  });
  while (server.status().version !== 2) await nextTurn();
  await server.snapshot();
  // The end of the upgrade stores another snapshot, which would replace this one.
  if (isKilled) engine.saveSnapshot = () => Promise.reject(new Error("no snapshot today"));
  await upgraded;
  await until(() => !server.status().isRewriting);
}
