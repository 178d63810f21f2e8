import { join } from "node:path";
import { expect, test } from "vitest";
import { freePort } from "../../support/child-server.ts";
import { newDirectory } from "../../support/directories.ts";
import { sourceFlags } from "../../support/node-flags.ts";
import { describeWithEtcd, startEtcd } from "../../support/real-etcd.ts";
import { ServiceProcess } from "../../support/running-service.ts";
import { clientOf, order, post } from "../programs/stock/busy-day.ts";
import { commit90adba7d, describeWithReleasedSources } from "../released-code.ts";

describeWithReleasedSources(commit90adba7d, "the keys of jobs beside 0.4.0", (sources) => {
  async function start(code: "old" | "new", settings: NodeJS.ProcessEnv) {
    const folder = code === "old" ? sources() : join(import.meta.dirname, "..");
    const own = { VERSION: "1", HTTP_ADDRESS: "http://127.0.0.1:0", HTTP_WORKERS: "worker", ADMIN_ADDRESS: "off" };
    const args = [...sourceFlags, join(folder, "programs/stock/stock-member.child.ts")];
    const process = new ServiceProcess(args, { ...own, ...settings });
    const { address, httpAddress } = await process.serving();
    async function addJob(members: Record<string, string> = { "node-1": address }): Promise<void> {
      await using client = await clientOf(members);
      await order(client, "parcel");
    }
    const takePrefix = async () =>
      (await post(`${httpAddress}/work/Ship`, "worker")).headers.get("work-key")?.slice(0, 36);
    return { process, addJob, takePrefix };
  }

  test("0.4.0 refuses format 5, and runs its waiting job after the return to format 4", async () => {
    const settings = { DATA: newDirectory(), ADDRESS: "tcp://127.0.0.1:0" };
    for (let epoch = 0; epoch < 2; epoch++) {
      const { process, addJob } = await start("new", settings);
      await addJob();
      await process.end("SIGTERM");
    }
    await expect(start("old", settings)).rejects.toThrow("ERR_STORE_VERSION");
    await (await start("new", { ...settings, LOG_FORMAT_MAX: "4" })).process.end("SIGTERM");
    const { takePrefix } = await start("old", settings);
    const first = await takePrefix();
    expect([first?.length, await takePrefix()]).toEqual([36, first]);
  });

  describeWithEtcd("in a mixed cluster", () => {
    test("both releases lead in turn, and give the same prefix", async () => {
      const { endpoints } = await startEtcd(1);
      const members = { old: `tcp://127.0.0.1:${await freePort()}`, new: `tcp://127.0.0.1:${await freePort()}` };
      const member = (name: "old" | "new") =>
        start(name, { ETCD: endpoints.join(), MEMBERS: `old=${members.old},new=${members.new}`, MEMBER: name });
      const prefixes: unknown[] = [];
      let leader = await member("old");
      for (const next of ["new", "old", "new"] as const) {
        await expect.poll(() => leader.process.leads).toBe(true);
        const follower = await member(next);
        await leader.addJob(members);
        prefixes.push(await follower.takePrefix());
        await leader.process.end("SIGTERM");
        leader = follower;
      }
      expect([...new Set(prefixes)]).toEqual([expect.stringMatching(/-0{12}$/)]);
    });
  });
});
