import { join } from "node:path";
import { expect, test } from "vitest";
import { openEtcdSource } from "../../../runtime/engine/inspection/etcd-source.ts";
import { freePort } from "../../support/child-server.ts";
import { sourceFlags } from "../../support/node-flags.ts";
import { operator, operatorToken } from "../../support/operator-stage.ts";
import { describeWithEtcd, startEtcd } from "../../support/real-etcd.ts";
import { ServiceProcess } from "../../support/running-service.ts";
import { busyDay, clientOf, rowsOf } from "../programs/stock/busy-day.ts";
import { commit8c7fee1, describeWithReleasedSources, runReleased } from "../released-code.ts";

/** The service declares a version, so a member ends with `ERR_DIVERGED` if one of its outcomes differs from the leader's. */
describeWithReleasedSources(commit8c7fee1, "a service of 8c7fee1", (sources) => {
  describeWithEtcd("in a cluster", () => {
    test("switches to system tables, and back", async () => {
      // The change to version 3 of this service throws.
      const [before, since] = [2, 4];
      const { endpoints } = await startEtcd(1);
      const { at, backup, upgrade } = operator();
      const members = { a: `tcp://127.0.0.1:${await freePort()}`, b: `tcp://127.0.0.1:${await freePort()}` };
      const inCluster = (MEMBER: keyof typeof members) => ({
        ETCD: endpoints.join(),
        MEMBERS: `a=${members.a},b=${members.b}`,
        MEMBER,
      });
      const programs = {
        old: join(sources(), "programs/stock/stock-member.child.ts"),
        new: join(import.meta.dirname, "../switched-stock.child.ts"),
      };
      const processes: ServiceProcess[] = [];
      const start = async (code: keyof typeof programs, store: NodeJS.ProcessEnv) => {
        const process = new ServiceProcess([...sourceFlags, programs[code]], {
          ...store,
          VERSION: String(code === "old" ? before : since),
          // Otherwise `hawser upgrade` would also switch to format 3, which the old code cannot read.
          LOG_FORMAT_MAX: "2",
          HTTP_ADDRESS: "http://127.0.0.1:0",
          HTTP_WORKERS: "worker",
          ADMIN_ADDRESS: "http://127.0.0.1:0",
          HAWSER_OPERATOR_TOKEN: operatorToken,
        });
        processes.push(process);
        return { process, ...(await process.serving()) };
      };
      type Member = Awaited<ReturnType<typeof start>>;
      const stop = async (...running: readonly Member[]) => {
        for (const { process } of running) expect(await process.end("SIGTERM")).toBe(0);
      };
      const changeTo = (version: number, ...running: readonly Member[]) =>
        upgrade(...running.map(({ adminAddress }) => adminAddress), "--to", String(version));
      const rowsAt = async (addresses: Readonly<Record<string, string>> = members) => {
        await using client = await clientOf(addresses);
        return await rowsOf(client);
      };
      const refused = (text: RegExp) => ({ code: 2, printed: expect.stringMatching(text) });
      const dayWith = async (leader: Member, follower: Member, day: string) => {
        await expect.poll(() => leader.process.leads).toBe(true);
        expect(await changeTo(before, leader, follower)).toMatchObject({ code: 0 });
        const ended = follower.process.ended.then(({ stderr }) => stderr);
        expect(await Promise.race([busyDay(members, follower.httpAddress, day), ended])).toBeUndefined();
        expect(await changeTo(since, leader, follower)).toMatchObject(
          refused(new RegExp(`cannot run version ${since}|because a cannot run it`)),
        );
      };

      // Each code leads a day with timers that throw and jobs that fail.
      let a = await start("old", inCluster("a"));
      await expect.poll(() => a.process.leads).toBe(true);
      let b = await start("new", inCluster("b"));
      await dayWith(a, b, "monday");
      await stop(a);
      await expect.poll(() => b.process.leads).toBe(true);
      a = await start("old", inCluster("a"));
      await dayWith(b, a, "tuesday");
      const rows = await rowsAt();

      // The last member that stops stores a snapshot.
      expect(await backup(b.adminAddress, "--out", at("backup"))).toMatchObject({ code: 0 });
      await stop(a, b);
      const source = await openEtcdSource({ endpoints });
      expect(source.snapshot?.index).toBeGreaterThanOrEqual(Number((await b.process.logs("backupTaken"))["index"]));
      await source.close();
      a = await start("old", inCluster("a"));
      expect(await rowsAt(), "the new code's snapshot").toEqual(rows);
      await stop(a);
      runReleased(sources(), commit8c7fee1.command, "restore", at("backup"), "--data", at("data"));
      const restored = await start("old", { DATA: at("data"), ADDRESS: "tcp://127.0.0.1:0" });
      expect(await rowsAt({ "node-1": restored.address }), "the new code's backup").toEqual(rows);
      await stop(restored);

      [a, b] = await Promise.all([start("new", inCluster("a")), start("new", inCluster("b"))]);
      await expect.poll(() => a.process.leads || b.process.leads).toBe(true);
      expect(await changeTo(since, a, b)).toMatchObject({ code: 0 });
      await using client = await clientOf(members);
      await client.submit({ type: "Remind", name: "throwing", afterMs: 0 });
      await client.submit({ type: "Forget", name: "a later entry" });
      expect(await changeTo(before, a, b)).toMatchObject(refused(/failed timers \(1\)/));

      // The old code meets the new version first in the log, and then in a snapshot.
      const tooOld = new RegExp(`needs version ${since} of the state machine.*start the newer code`);
      await a.process.end("SIGKILL");
      await expect(start("old", inCluster("a"))).rejects.toThrow(tooOld);
      await expect.poll(() => b.process.leads).toBe(true);
      await stop(b);
      await expect(start("old", inCluster("a"))).rejects.toThrow(tooOld);

      [a, b] = await Promise.all([start("new", inCluster("a")), start("new", inCluster("b"))]);
      expect(await client.submit({ type: "Forget", name: "throwing" })).toMatchObject({ value: 1 });
      await client.close();
      expect(await changeTo(before, a, b)).toMatchObject({ code: 0 });
      await Promise.all([a, b].map(({ process }) => process.end("SIGKILL")));
      a = await start("old", inCluster("a"));
      const changes = [`version ${before} to ${since}`, `version ${since} to ${before}`];
      expect(await rowsAt(), "after the way back").toEqual({ ...rows, events: [...rows.events, ...changes] });
      await busyDay(members, a.httpAddress, "wednesday");
      const events = processes.flatMap(({ log }) => log.map(({ event }) => event ?? ""));
      expect(events.filter((event) => /diverged/i.test(event))).toEqual([]);
    });
  });
});
