/** 0.3.0 lets `changed` read a fallback before the upgrade, and lets a command catch its refusal. Those outcomes must stay. */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { describeWithReleasedSources, release030 } from "../support/released-code.ts";
import { runHawser } from "../support/run-hawser.ts";
import { Shop, type ShopServer } from "../support/shop-releases.ts";

const OLD_OUTCOMES = ["0", "the table items gets its fields at the upgrade to release 2: run hawser upgrade"];

describeWithReleasedSources(release030, "a table that awaits the upgrade under 0.3.0", (sources) => {
  /** The project that 0.3.0 has released, and a copy with the code that today's hawser generates from it. */
  async function shops() {
    const old = Shop.released(sources());
    const today = new Shop();
    cpSync(old.folder, today.folder, { recursive: true });
    const out = ["--out", join(today.folder, "generated-2"), "--import-extension", ".ts"];
    expect(await runHawser(["generate", join(today.folder, "schema.yaml"), ...out])).toMatchObject({ exitCode: 0 });
    return { old, today };
  }

  async function addItem(shop: Shop, flags: readonly string[]) {
    const server = await shop.serve("first", flags);
    expect((await server.call("commands/Add", { id: 1, cents: 2000 })).status).toBe(200);
    await server.stop();
  }

  async function useTable(server: ShopServer) {
    expect((await server.call("commands/Remind", { afterMs: 1000 })).status).toBe(200);
    expect((await server.call("commands/Add", { id: 2, cents: 100 })).status).not.toBe(200);
    for (const name of ["Order", "Peek", "Peek"]) expect((await server.call(`commands/${name}`)).status).toBe(200);
    expect((await server.call("queries/Notes")).body).toMatchObject({ texts: OLD_OUTCOMES });
  }

  test("replays with its outcomes, and upgrades at once", async () => {
    const { old, today } = await shops();
    await addItem(old, old.alone);
    let server = await old.serve("manual", old.alone);
    await useTable(server);
    await expect.poll(() => server.child.lines.join(), { timeout: 20_000 }).toContain("timerFired");
    await server.call("commands/Peek");
    // The second start replays the entries of both hawsers.
    for (let start = 0; start < 2; start++) {
      await server.child.kill();
      server = await today.serve("manual", old.alone);
      expect((await server.call("queries/Notes")).body?.["texts"]).toEqual(expect.arrayContaining(OLD_OUTCOMES));
      expect((await server.call("commands/Order")).status).toBe(200);
      expect((await server.call("queries/v2/Price", { id: 1 })).body).toMatchObject({ cents: 2000 });
    }
    await server.stop();
    await (await today.serve("second", old.alone)).stop();
  }, 240_000);
});
