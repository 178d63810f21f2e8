import { join } from "node:path";
import { expect, test } from "vitest";
import { freePort } from "../../support/child-server.ts";
import { sourceFlags } from "../../support/node-flags.ts";
import { operator, operatorToken } from "../../support/operator-stage.ts";
import { describeWithEtcd, startEtcd } from "../../support/real-etcd.ts";
import { ServiceProcess } from "../../support/running-service.ts";
import { busyDay, clientOf, rowsOf } from "../programs/stock/busy-day.ts";
import { commit8c7fee1, describeWithReleasedSources } from "../released-code.ts";

/**
 * Runs a service on a member of 8c7fee1 and one of today. The service declares a version, so the follower ends with
 * `ERR_DIVERGED` if one of its outcomes differs from the leader's.
 */
describeWithReleasedSources(commit8c7fee1, "a member of 8c7fee1 and one of today", (sources) => {
  describeWithEtcd("in one cluster", () => {
    test.each([
      ["old", "new"],
      ["new", "old"],
    ] as const)("agree on every entry while %s leads, and then %s", async (first, second) => {
      const { endpoints } = await startEtcd(1);
      const members = { old: `tcp://127.0.0.1:${await freePort()}`, new: `tcp://127.0.0.1:${await freePort()}` };
      const start = async (name: keyof typeof members, version: number) => {
        const folder = name === "old" ? sources() : join(import.meta.dirname, "..");
        const process = new ServiceProcess([...sourceFlags, join(folder, "programs/stock/stock-member.child.ts")], {
          VERSION: String(version),
          // A new store would start in format 3, which the old member cannot read.
          ...(version === 1 && { LOG_FORMAT_MAX: "2" }),
          ETCD: endpoints.join(),
          MEMBERS: `old=${members.old},new=${members.new}`,
          MEMBER: name,
          HTTP_ADDRESS: "http://127.0.0.1:0",
          HTTP_WORKERS: "worker",
          ADMIN_ADDRESS: "http://127.0.0.1:0",
          HAWSER_OPERATOR_TOKEN: operatorToken,
        });
        return { process, ...(await process.serving()) };
      };
      type StartedMember = Awaited<ReturnType<typeof start>>;
      /** Calls over HTTP go to the follower, so its gateway speaks with the other hawser. */
      const dayWith = async (leader: StartedMember, follower: StartedMember, day: string) => {
        await expect.poll(() => leader.process.leads).toBe(true);
        const ended = follower.process.ended.then(({ stderr }) => stderr);
        expect(await Promise.race([busyDay(members, follower.httpAddress, day), ended])).toBeUndefined();
      };
      const changeTo = async (version: number, ...running: readonly StartedMember[]) => {
        const ran = await operator().upgrade(
          ...running.map(({ adminAddress }) => adminAddress),
          "--to",
          String(version),
        );
        expect(ran).toMatchObject({ code: 0 });
      };

      const a = await start(first, 1);
      await expect.poll(() => a.process.leads).toBe(true);
      const b = await start(second, 2);
      await dayWith(a, b, "monday");
      expect(await a.process.end("SIGTERM")).toBe(0);

      const c = await start(first, 2);
      await dayWith(b, c, "tuesday");
      await changeTo(2, b, c);
      await dayWith(b, c, "wednesday");
      await using client = await clientOf(members, 2);
      const rows = await rowsOf(client);
      expect(rows.events).toContain("version 1 to 2");

      // The follower has applied every entry itself, and now answers from that state.
      await b.process.end("SIGKILL");
      expect(await rowsOf(client)).toEqual(rows);
      const d = await start(second, 2);
      await dayWith(c, d, "thursday");
      const events = [a, b, c, d].flatMap(({ process }) => process.log.map(({ event }) => event));
      expect(events.filter((event) => /diverged/i.test(event ?? ""))).toEqual([]);
    });
  });
});
