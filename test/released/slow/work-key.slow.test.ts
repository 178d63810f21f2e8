import { join } from "node:path";
import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, test } from "vitest";
import { freePort } from "../../support/child-server.ts";
import { newDirectory } from "../../support/directories.ts";
import { sourceFlags } from "../../support/node-flags.ts";
import { describeWithEtcd, startEtcd } from "../../support/real-etcd.ts";
import { ServiceProcess } from "../../support/running-service.ts";
import { clientOf, order, post } from "../programs/stock/busy-day.ts";
import { stock } from "../programs/stock/stock.ts";
import { commit8c7fee1, describeWithReleasedSources } from "../released-code.ts";

describeWithReleasedSources(commit8c7fee1, "the key of a job outlives a run of 8c7fee1", (sources) => {
  /** A small heap lowers the logged limits, so a leader of 8c7fee1 writes its own, without the identity. */
  async function start(code: "old" | "new", settings: NodeJS.ProcessEnv) {
    const program = join(
      code === "old" ? sources() : join(import.meta.dirname, ".."),
      "programs/stock/stock-member.child.ts",
    );
    const process = new ServiceProcess(["--max-old-space-size=256", ...sourceFlags, program], {
      VERSION: "1",
      LOG_FORMAT_MAX: "2",
      HTTP_ADDRESS: "http://127.0.0.1:0",
      HTTP_WORKERS: "worker",
      ADMIN_ADDRESS: "http://127.0.0.1:0",
      ...settings,
    });
    return { process, ...(await process.serving()) };
  }

  /** Adds a job, and returns the part of its key that names the store. */
  async function storeOfKey(members: Record<string, string>, url: string): Promise<string | undefined> {
    await using client = await clientOf(members);
    await order(client, "parcel");
    const { headers } = await post(`${url}/work/Ship`, "worker");
    return headers.get("work-key")?.replace(/-\d+$/, "");
  }

  test.each([
    ["a stop", "SIGTERM", 0],
    ["a kill", "SIGKILL", 0],
    ["more starts than the store remembers epochs", "SIGTERM", 65],
  ] as const)("after %s", async (_, signal, starts) => {
    const directory = newDirectory();
    for (let count = 0; count < starts; count++) {
      const options = { memberId: "node-1", address: "tcp://127.0.0.1:0", logFormatMax: 2, onReport() {} } as const;
      await using server = await startServer({ ...options, engine: lmdbEngine({ directory }), stateMachine: stock(1) });
      await (await clientOf({ "node-1": server.address })).close();
    }
    const run = async (code: "old" | "new", end: NodeJS.Signals) => {
      const { process, address, httpAddress } = await start(code, { DATA: directory, ADDRESS: "tcp://127.0.0.1:0" });
      const store = await storeOfKey({ "node-1": address }, httpAddress);
      await process.end(end);
      return store;
    };
    const before = await run("new", signal);
    expect(before).toMatch(/^[\da-f-]{36}$/);
    await run("old", "SIGTERM");
    expect(await run("new", "SIGTERM")).toBe(before);
  });

  describeWithEtcd("in a cluster", () => {
    test("whose old member has only followed the log", async () => {
      const { endpoints } = await startEtcd(1);
      const members = { old: `tcp://127.0.0.1:${await freePort()}`, new: `tcp://127.0.0.1:${await freePort()}` };
      const member = (name: "old" | "new") =>
        start(name, { ETCD: endpoints.join(), MEMBERS: `old=${members.old},new=${members.new}`, MEMBER: name });
      const first = await member("new");
      await expect.poll(() => first.process.leads).toBe(true);
      const old = await member("old");
      const before = await storeOfKey(members, first.httpAddress);
      await first.process.end("SIGKILL");
      await storeOfKey(members, old.httpAddress);
      await old.process.end("SIGTERM");
      const last = await member("new");
      expect([before?.length, await storeOfKey(members, last.httpAddress)]).toEqual([36, before]);
    });
  });
});
