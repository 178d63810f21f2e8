import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { openEtcdSource } from "../../../runtime/engine/inspection/etcd-source.ts";
import { freePort } from "../../support/child-server.ts";
import { sourceFlags } from "../../support/node-flags.ts";
import { operator, operatorToken } from "../../support/operator-stage.ts";
import { describeWithEtcd, startEtcd } from "../../support/real-etcd.ts";
import { ServiceProcess } from "../../support/running-service.ts";
import { busyDay, clientOf, rowsOf } from "../programs/stock/busy-day.ts";
import { commit04a4acd8, describeWithReleasedSources } from "../released-code.ts";

describeWithReleasedSources(commit04a4acd8, "a cluster of 0.3.0", (sources) => {
  describeWithEtcd("on etcd", () => {
    test("goes to disk and back, and each kind of member catches up from the other", async () => {
      const { endpoints } = await startEtcd(1);
      const { at, upgrade } = operator();
      const members = { a: `tcp://127.0.0.1:${await freePort()}`, b: `tcp://127.0.0.1:${await freePort()}` };
      type Name = keyof typeof members;
      const kinds = {
        released: {},
        disk: { STATE_STORAGE: "disk" },
        "no binding": { STATE_STORAGE: "memory", NODE_PATH: "" },
      };
      const running = new Map<Name, { process: ServiceProcess; adminAddress: string; httpAddress: string }>();
      const start = async (name: Name, kind: keyof typeof kinds, disk: "kept" | "wiped") => {
        if (running.has(name)) expect(await running.get(name)?.process.end("SIGTERM")).toBe(0);
        if (disk === "wiped") rmSync(at(name), { recursive: true, force: true });
        const folder = kind === "released" ? sources() : join(import.meta.dirname, "..");
        const process = new ServiceProcess([...sourceFlags, join(folder, "programs/stock/stock-member.child.ts")], {
          ...kinds[kind],
          VERSION: "1",
          ETCD: endpoints.join(),
          MEMBERS: `a=${members.a},b=${members.b}`,
          MEMBER: name,
          SNAPSHOTS: at(name),
          SNAPSHOTS_ADDRESS: `http://127.0.0.1:${await freePort()}`,
          SNAPSHOTS_IN_ETCD: "false",
          HTTP_ADDRESS: "http://127.0.0.1:0",
          HTTP_WORKERS: "worker",
          ADMIN_ADDRESS: "http://127.0.0.1:0",
          HAWSER_OPERATOR_TOKEN: operatorToken,
        });
        running.set(name, { process, ...(await process.serving()) });
      };
      const urls = () => Array.from(running.values(), ({ adminAddress }) => adminAddress);
      const rowsNow = async () => {
        await using client = await clientOf(members);
        return await rowsOf(client);
      };
      const logRange = async () => {
        const source = await openEtcdSource({ endpoints });
        await source.close();
        return { gone: source.snapshot?.index ?? 0, last: source.lastIndex };
      };
      const truncateLog = async () => {
        const { last } = await logRange();
        const post = { method: "POST", headers: { authorization: `Bearer ${operatorToken}` } };
        const goneAfterSnapshots = async () => {
          await rowsNow();
          for (const url of urls()) await (await fetch(`${url}/api/snapshot`, post)).text();
          return (await logRange()).gone;
        };
        await expect.poll(goneAfterSnapshots, { interval: 500 }).toBeGreaterThan(last);
      };
      const hasCheckpoint = (name: Name) =>
        existsSync(at(`${name}/state`)) &&
        readdirSync(at(`${name}/state`)).some((file) => file.startsWith("checkpoint"));

      await start("a", "released", "wiped");
      await start("b", "released", "wiped");
      await busyDay(members, running.get("a")!.httpAddress, "monday");
      const rows = await rowsNow();
      await truncateLog();
      await start("a", "disk", "wiped");
      await truncateLog();
      await start("b", "released", "wiped");
      expect(hasCheckpoint("a")).toBe(false);

      await start("b", "disk", "kept");
      expect(await upgrade(...urls())).toMatchObject({ code: 0 });
      await expect.poll(() => hasCheckpoint("a") && hasCheckpoint("b")).toBe(true);
      await truncateLog();
      await start("b", "no binding", "kept");
      await expect.poll(() => hasCheckpoint("b")).toBe(false);

      // From here on, the rows come from the stream that b has got.
      await start("a", "disk", "wiped");
      expect(await upgrade(...urls(), "--log-format", "3")).toMatchObject({ code: 0 });
      // The command waits only for the leader's snapshot, and that one may be on the disk that is wiped.
      await truncateLog();
      await start("b", "released", "wiped");
      await start("a", "released", "kept");
      expect(await rowsNow()).toEqual(rows);
    });
  });
});
