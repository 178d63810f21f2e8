import type { ServerOptions, ServerReport } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, onTestFinished, test, vi } from "vitest";
import { serveOlderVersions } from "../support/older-versions.ts";
import { openBank, type WalletContent } from "./programs/wallet/wallet.ts";
import { prepareStore } from "./service-stores.ts";

/**
 * Defines the tests of a store, backup or archive that 0.4.0 has written. A start fails with `ERR_DIVERGED` if today's
 * rules give one entry another digest, for example by other random values or another count of a budget.
 */
export function walletTests(kind: string, stateStorage: ServerOptions["stateStorage"]): void {
  test("has its rows, its index and the answers of its keys, also after a rollback", async () => {
    serveOlderVersions();
    const { bank, content } = await open();
    const client = await bank.connect();
    onTestFinished(() => client.$client.disconnect());
    const byId = Object.values(content.keys);
    const byPayee = byId.toSorted((a, b) => (a.payee < b.payee ? -1 : 1));
    expect(byId).toHaveLength(12);
    for (const version of [2, 1, 2]) {
      await bank.server.upgrade({ version });
      for (const [idempotencyKey, { id, payee, cents, token }] of Object.entries(content.keys)) {
        expect(await client.pay({ payee, cents }, { idempotencyKey })).toMatchObject({ id, token });
      }
      if (version === 2) expect(await client.payments({})).toMatchObject({ byId, byPayee });
    }
  });

  test("still refuses the skipped command, and runs each paused job once after the pause", async () => {
    const { bank, content } = await open();
    const client = await bank.connect({ jobs: { Transfer: () => ({}) } });
    onTestFinished(() => client.$client.disconnect());
    await expect(client.spin({}, { idempotencyKey: "skipped" })).rejects.toThrow("commands.Spin");
    await client.spin({}, { idempotencyKey: "cleared" });
    expect(await bank.order("jobs/resume", "Transfer")).toMatchObject({ changed: 1 });
    const owed = ["spun", ...Object.values(content.keys).map(({ id, cents }) => `transferred ${id}: ${cents}`)];
    const events = [...content.events, ...owed.map((text) => ({ text, times: 1 }))];
    await expect.poll(async () => new Set((await bank.look()).events), { timeout: 30_000 }).toEqual(new Set(events));
  });

  async function open() {
    const flags = stateStorage === "disk" ? ["--on-disk"] : [];
    const { directory, content } = await prepareStore<WalletContent>(`0.4.0/wallet-${kind}`, ...flags);
    const reports: ServerReport[] = [];
    const engine = lmdbEngine({ directory, mustExist: true });
    const bank = await openBank({ engine, stateStorage, onReport: (report) => reports.push(report) });
    onTestFinished(async () => {
      await bank[Symbol.asyncDispose]();
      vi.useRealTimers();
      // A new hawser must not make a large store build its indexes again.
      expect(reports.filter(({ type }) => type === "diverged" || type === "indexBuilt")).toEqual([]);
    });
    expect(await bank.look()).toEqual({ events: content.events, skipped: content.skipped });
    return { bank, content };
  }
}
