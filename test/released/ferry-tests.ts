import type { ServerOptions, ServerReport } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, onTestFinished, test, vi } from "vitest";
import { type FerryContent, openPier } from "./programs/ferry/ferry.ts";
import { prepareStore, setClock } from "./service-stores.ts";

/**
 * Defines the test of a store, backup or archive that 0.5.0 has written. A start fails with `ERR_DIVERGED` if today's
 * rules give one entry another digest, for example by other ids.
 */
export function ferryTests(kind: string, stateStorage: ServerOptions["stateStorage"]): void {
  test("has its rows, timers and jobs, keeps the keys of each epoch, and repeats no id", async () => {
    const flags = stateStorage === "disk" ? ["--on-disk"] : [];
    const { directory, content } = await prepareStore<FerryContent>(`0.5.0/ferry-${kind}`, ...flags);
    // By then each job that has failed once is due again.
    setClock(content.atUnixMs + HOUR_MS);
    const reports: ServerReport[] = [];
    const engine = lmdbEngine({ directory, mustExist: true });
    const pier = await openPier({ engine, stateStorage, onReport: (report) => reports.push(report) });
    onTestFinished(async () => {
      await pier[Symbol.asyncDispose]();
      vi.useRealTimers();
      expect(reports.filter(({ type }) => type === "diverged")).toEqual([]);
    });
    expect(await pier.look()).toEqual({ jobs: content.jobs, timers: content.timers });

    const workKeys: Record<number, string | undefined> = {};
    const worker = await pier.connect({
      jobs: {
        Print({ ticket }, { workKey }) {
          workKeys[ticket] = workKey;
          return { copies: 1 };
        },
      },
    });
    onTestFinished(() => worker.$client.disconnect());
    const failed = content.jobs.filter(({ state }) => state === "failed");
    expect([failed.length, content.jobs.length]).toEqual([5, 15]);
    await expect.poll(async () => (await pier.look()).jobs, { timeout: 30_000 }).toEqual(failed);
    expect(workKeys).toEqual(content.workKeys);

    expect(await worker.tickets({})).toMatchObject({ tickets: content.tickets });
    const { id } = await worker.book({ day: "saturday", cents: 1 });
    expect(id).toBeGreaterThan(Math.max(...content.tickets.map(({ seat }) => seat)));
  });
}

const HOUR_MS = 3_600_000;
