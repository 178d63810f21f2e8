import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { CommandContext, ConsensusEngine } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { lmdbEngine } from "hawser/server/lmdb";
import { afterEach, expect, test, vi } from "vitest";
import { Notebook } from "../support/notebook.ts";
import { describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { until } from "../support/until.ts";
import { open, serve } from "./scenarios/stage.ts";

const HOUR_MS = 3_600_000;

/** Answers each command with the time that the state machine sees. */
class Clock extends Notebook {
  override apply(_command: Uint8Array, { atUnixMs }: CommandContext): Uint8Array {
    return Buffer.from(String(atUnixMs));
  }
}

afterEach(() => vi.restoreAllMocks());

/** Shifts the wall clock of this process. */
function setClock(byMs: number): void {
  vi.restoreAllMocks();
  const real = Date.now;
  vi.spyOn(Date, "now").mockImplementation(() => real() + byMs);
}

/** A session and a command. A snapshot after this many entries contains both. */
const ENTRIES_OF_RUN = 2;

/** Starts a server, asks for its time, and stops it. */
async function timeOfRun(engine: ConsensusEngine, snapshotEntries: number): Promise<number> {
  let snapshots = 0;
  const saving: ConsensusEngine = new Proxy(engine, {
    get: (target, name) => {
      const value: unknown = Reflect.get(target, name, target);
      if (typeof value !== "function") return value;
      return async (...args: unknown[]) => {
        const result: unknown = await Reflect.apply(value, target, args);
        if (name === "saveSnapshot") snapshots += 1;
        return result;
      };
    },
  });
  const server = await serve({ engine: saving, stateMachine: new Clock(), snapshotEntries });
  const client = await open(server.address);
  const time = Number(Buffer.from(await client.submit(new Uint8Array())).toString());
  if (snapshotEntries === ENTRIES_OF_RUN) await until(() => snapshots === 1);
  // The command is the last entry, because the client closes after the server.
  await server.stop();
  await client.close();
  return time;
}

async function checkThatTimeNeverGoesBack(newEngine: () => ConsensusEngine, snapshotEntries: number): Promise<void> {
  setClock(HOUR_MS);
  const first = await timeOfRun(newEngine(), snapshotEntries);
  setClock(0);
  const second = await timeOfRun(newEngine(), snapshotEntries);
  expect(second).toBeGreaterThanOrEqual(first);
  expect(second).toBeLessThan(first + HOUR_MS / 2);
}

test.each([
  ["the log", 1_000],
  ["a snapshot", ENTRIES_OF_RUN],
])("time goes on from the last entry after a restart from %s, though the clock was set back", async (_, entries) => {
  const directory = mkdtempSync(join(tmpdir(), "hawser-time-"));
  try {
    await checkThatTimeNeverGoesBack(() => lmdbEngine({ directory }), entries);
  } finally {
    rmSync(directory, { recursive: true });
  }
});

describeWithEtcd("with etcd", () => {
  test.each([
    ["the log", 1_000],
    ["a snapshot", ENTRIES_OF_RUN],
  ])("time goes on from the last entry after a restart from %s", async (_, entries) => {
    const { endpoints } = await startEtcd(1);
    await checkThatTimeNeverGoesBack(() => etcdEngine({ endpoints, memberId: "a" }), entries);
  });
});
