/** 0.3.0 lets `changed` read a fallback before the upgrade, and lets a command catch its refusal. Those outcomes must stay. */
import { cpSync } from "node:fs";
import { expect, test } from "vitest";
import { describeWithEtcd } from "../../support/real-etcd.ts";
import { Shop, type ShopServer, twoMembers } from "../../support/shop-releases.ts";
import { commit04a4acd8, describeWithReleasedSources } from "../released-code.ts";

const OLD_OUTCOMES = ["0", "the table items gets its fields at the upgrade to release 2: run hawser upgrade"];

describeWithReleasedSources(commit04a4acd8, "a table that awaits the upgrade under 0.3.0", (sources) => {
  /** The code that 0.3.0 has generated, on both hawsers. */
  function shops() {
    const old = Shop.released(sources());
    const today = new Shop();
    cpSync(old.folder, today.folder, { recursive: true });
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

  test("replays with its outcomes, and is protected from then on", async () => {
    const { old, today } = shops();
    await addItem(old, old.alone);
    let server = await old.serve("manual", old.alone);
    await useTable(server);
    await expect.poll(() => server.child.lines.join(), { timeout: 20_000 }).toContain("timerFired");
    await server.call("commands/Peek");
    // The second start replays the entries of both hawsers.
    for (let start = 0; start < 2; start++) {
      await server.child.kill();
      server = await today.serve("manual", old.alone);
      expect((await server.call("queries/Notes")).body).toMatchObject({ texts: OLD_OUTCOMES });
      expect((await server.call("commands/Order")).status).toBe(503);
      expect((await server.call("queries/Price", { id: 1 })).status).toBe(503);
    }
    await server.stop();
    await (await today.serve("second", old.alone)).stop();
    for (let run = 0; run < 2; run++) expect(await today.run("second", [...old.alone, "--roll-back"])).toMatch(/^0 /);
    server = await old.serve("first", old.alone);
    expect((await server.call("queries/Price", { id: 1 })).body).toMatchObject({ cents: 2000 });
  }, 240_000);

  describeWithEtcd("in a mixed cluster", () => {
    test("has the same outcomes under either leader, until the last member has today's hawser", async () => {
      const { old, today } = shops();
      const flags = await twoMembers();
      await addItem(old, flags.a);
      let a = await old.serve("manual", flags.a);
      await useTable(a);
      let b = await today.serve("manual", flags.b);
      await useTable(b);
      await a.stop();
      await useTable(b);
      a = await old.serve("manual", flags.a);
      await useTable(a);
      await b.stop();
      await useTable(a);
      b = await today.serve("manual", flags.b);
      await a.stop();
      await today.serve("manual", flags.a);
      await expect
        .poll(async () => (await b.call("commands/Order")).body?.["code"], { timeout: 30_000 })
        .toBe("ERR_MIGRATING");
    }, 240_000);
  });
});
