import { expect, test } from "vitest";
import { someOf } from "../../support/effort.ts";
import { startLoneEtcd } from "../../support/lone-etcd.ts";
import { describeWithEtcd } from "../../support/real-etcd.ts";
import { eventually } from "../../support/until.ts";
import { COMMAND, type Member, QUERY, refusalIn, Stage } from "./stage.ts";

async function startCluster(hasOwnSnapshots: boolean): Promise<Stage> {
  const etcd = await startLoneEtcd(undefined);
  const stage = new Stage();
  await stage.startCluster(etcd, { settings: { electionTimeoutMs: 3_000 } }, hasOwnSnapshots);
  return stage;
}

describeWithEtcd("three members", () => {
  test.each(someOf([{ hasOwnSnapshots: false }, { hasOwnSnapshots: true }]))(
    "with %o, all members skip a call that one was told to skip",
    async (options) => {
      const stage = await startCluster(options.hasOwnSnapshots);
      const [told, untold, down] = stage.members as [Member, Member, Member];
      await (await stage.connect()).submit({ type: "Mark" });
      await down.stop();
      stage.setFault(COMMAND);
      void told.run("endless");
      const { index, skipCalls } = await told.logged("handlerStuck");
      expect(await untold.logged("handlerStuck")).toMatchObject({ index, skipCalls });
      await untold.child.kill();
      await told.start({ skipCalls });
      await eventually(async () => expect(await told.run("endless")).toMatchObject(refusalIn(index)));
      await told.child.kill();

      // Each member leads alone once, so each shows its own state.
      for (const member of [down, untold, told]) {
        await member.start();
        await eventually(async () => expect(await member.run("endless")).toMatchObject(refusalIn(index)));
        if (member === told) expect(await stage.list("skipped", "--clear")).toMatchObject([{ index }]);
        else await member.child.kill();
      }
      await down.start();
      await told.stop();
      await eventually(async () => expect(await stage.list("skipped")).toEqual([]));
    },
  );

  test("a query leaves a leader", async () => {
    const stage = await startCluster(false);
    const client = await stage.connect({ sessionTimeoutMs: 20_000 });
    stage.setFault(QUERY);
    await expect(client.query({ type: "Ask" })).rejects.toThrow("queries.Ask did not end");
    expect(await client.submit({ type: "Run" })).toMatchObject({ type: "RunResult" });
    const health = await Promise.allSettled(
      stage.members.map(({ settings }) =>
        fetch(`${settings["adminAddress"]}/healthz`, { signal: AbortSignal.timeout(5_000) }),
      ),
    );
    expect(health.filter(({ status }) => status === "rejected")).toEqual([]);
  });
});
