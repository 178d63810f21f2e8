import { join } from "node:path";
import { startServer } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { expect, test } from "vitest";
import { freePort } from "../../support/child-server.ts";
import { sourceFlags } from "../../support/node-flags.ts";
import { operator, operatorToken } from "../../support/operator-stage.ts";
import { describeWithEtcd, startEtcd } from "../../support/real-etcd.ts";
import { ServiceProcess } from "../../support/running-service.ts";
import { clientOf, rowsOf } from "../programs/stock/busy-day.ts";
import { stock } from "../programs/stock/stock.ts";
import { commit8c7fee1, describeWithReleasedSources } from "../released-code.ts";

describeWithReleasedSources(commit8c7fee1, "a member of 8c7fee1", (sources) => {
  describeWithEtcd("beside two of today", () => {
    test("ignores an invitation to lead, follows the move, answers hawser status, and can still be elected", async () => {
      const { endpoints } = await startEtcd(1);
      const address = async () => `tcp://127.0.0.1:${await freePort()}`;
      const members = { old: await address(), a: await address(), b: await address() };
      const start = (memberId: "a" | "b") =>
        startServer({
          memberId,
          members,
          address: members[memberId],
          engine: etcdEngine({ endpoints, memberId }),
          stateMachine: stock(1),
          logFormatMax: 2,
          limits: { leadershipMoveTimeoutMs: 60_000 },
          onReport() {},
        });
      await using a = await start("a");
      await expect.poll(() => a.leadership.role).toBe("leader");
      await using b = await start("b");
      const old = new ServiceProcess([...sourceFlags, join(sources(), "programs/stock/stock-member.child.ts")], {
        VERSION: "1",
        ETCD: endpoints.join(),
        MEMBERS: `old=${members.old},a=${members.a},b=${members.b}`,
        MEMBER: "old",
        HAWSER_OPERATOR_TOKEN: operatorToken,
        HTTP_ADDRESS: "http://127.0.0.1:0",
        ADMIN_ADDRESS: "http://127.0.0.1:0",
      });
      const { adminAddress } = await old.serving();

      // The log is still empty, so the roll call writes its first entry.
      await expect(a.moveLeadership({ to: "old" })).rejects.toThrow("a still leads: old has not taken over");
      await using client = await clientOf(members);
      const rows = await rowsOf(client);
      expect(await a.moveLeadership()).toEqual({ leader: "b" });
      const status = async () => JSON.parse((await operator().status(adminAddress, "--json")).printed);
      await expect.poll(status).toMatchObject({ leader: "b", version: 1, members: [{ member: "old", ready: true }] });
      await a.stop();
      await b.stop();
      expect(await rowsOf(client)).toEqual(rows);
      expect((await operator().upgrade(adminAddress, "--try")).printed).toContain("runs an earlier hawser");
    });
  });
});
