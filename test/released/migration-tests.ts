import { join } from "node:path";
import { connect } from "hawser/client";
import { startServer } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, onTestFinished, test } from "vitest";
import { Child } from "../support/child-process.ts";
import { freePort } from "../support/child-server.ts";
import { newDirectory } from "../support/directories.ts";
import { describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { courier } from "./programs/courier/courier.ts";

/** Defines the tests that today's migrations keep a store usable for 0.2.0, which lacks format 3. */
export function migrationTests(sources: () => string): void {
  const common = {
    address: "tcp://127.0.0.1:0",
    limits: { rowsRewrittenPerEntryMax: 1 },
    claims: () => ({ depot: "north" }),
    onReport() {},
  };
  const changes = ["ann", "bob", "eve"].map((name) => ({ put: { name, parcels: 1 } }));
  const customers = { type: "ChangeRows", table: "customers", changes, onlyNew: false } as const;
  let asked = 0;

  async function startReleased(settings: object) {
    const child = new Child(join(sources(), "programs/courier/serve-courier.child.ts"), [JSON.stringify(settings)]);
    onTestFinished(() => child.kill());
    await child.said("serving");
    return async () => {
      const prefix = `state-${++asked}`;
      child.tell(prefix);
      return JSON.parse((await child.said(`${prefix} `)).slice(prefix.length));
    };
  }

  test("it refuses a store in the middle of today's migration, and opens it once that is called off", async () => {
    const directory = newDirectory();
    const start = (version: 1 | 3) =>
      startServer({ ...common, memberId: "a", engine: lmdbEngine({ directory }), stateMachine: courier(version) });
    {
      await using server = await start(1);
      await server.upgrade({ logFormat: 2 });
      await server.order(customers, "ann");
    }
    {
      await using server = await start(3);
      await expect(server.upgrade({ version: 3, logFormat: 2 })).rejects.toThrow("broken pass is not mended yet");
    }
    await expect(startReleased({ version: 3, directory })).rejects.toThrow("ERR_STATE_MACHINE_VERSION");
    {
      await using server = await start(3);
      await server.upgrade({ version: 1 });
    }
    const state = await startReleased({ version: 1, directory });
    expect(await state()).toMatchObject({ version: 1, customers: [1, 1, 1] });
  });

  describeWithEtcd("its member", () => {
    test("follows a migration that today's leader runs", async () => {
      const { endpoints } = await startEtcd(1);
      const members = { new: `tcp://127.0.0.1:${await freePort()}`, old: `tcp://127.0.0.1:${await freePort()}` };
      const start = (version: 1 | 3) =>
        startServer({
          ...common,
          ...(version === 1 && { logFormatMax: 2 }),
          members,
          memberId: "new",
          address: members.new,
          engine: etcdEngine({ endpoints, memberId: "new" }),
          stateMachine: courier(version, true),
        });
      {
        await using server = await start(1);
        await expect.poll(() => server.leadership.role).toBe("leader");
        await (await connect({ members })).close();
        await server.order(customers, "ann");
      }
      await using server = await start(3);
      await expect.poll(() => server.leadership.role).toBe("leader");
      const state = await startReleased({ version: 3, endpoints, members, memberId: "old" });
      await server.upgrade();
      await expect.poll(state).toEqual({ phase: "serving", version: 3, isRewriting: false, customers: [11, 11, 11] });
    });
  });
}
