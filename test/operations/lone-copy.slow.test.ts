import { connect } from "hawser/client";
import { limits, type ServerReport, startServer } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { expect, onTestFinished, test } from "vitest";
import { bytes, desk, text } from "../support/desk.ts";
import { startLoneEtcd } from "../support/lone-etcd.ts";
import { administer, describeWithEtcd, startEtcd } from "../support/real-etcd.ts";

describeWithEtcd("one member of etcd is restored by itself, at its old address", () => {
  test("every answered command is in the real cluster, through changes of its leader", async () => {
    const { etcdStorageCheckIntervalMs } = limits;
    onTestFinished(() => void Object.assign(limits, { etcdStorageCheckIntervalMs }));
    Object.assign(limits, { etcdStorageCheckIntervalMs: 50 });
    const etcd = await startEtcd(3);
    const healthy = etcd.endpoints.slice(0, 2);
    const reports: ServerReport[] = [];
    const start = (endpoints: readonly string[]) => {
      const engine = etcdEngine({ endpoints, memberId: "a" });
      const options = { memberId: "a", address: "tcp://127.0.0.1:0", engine, stateMachine: desk({ version: 1 }) };
      return startServer({ ...options, onReport: (report) => reports.push(report) });
    };
    await using server = await start(etcd.endpoints);
    await using client = await connect({ members: { a: server.address } });
    const commands = ["first"];
    await client.submit(bytes("first"));
    // The copy accepts the leader's next entry only if it has the last one, which is the check of this command.
    const { appliedIndex } = server;
    await expect.poll(() => server.appliedIndex).toBeGreaterThan(appliedIndex);

    const copy = await startLoneEtcd(etcd.member("a").clientUrl, etcd.member("c"));
    const isNamed = (report: ServerReport) =>
      report.type === "engineProblem" && report.problem.includes(`${copy} answers for another cluster`);
    for (let round = 0; round < 3; round++) {
      await expect.poll(() => moveLeader(healthy).catch(() => false)).toBe(true);
      await expect.poll(() => reports.some(isNamed)).toBe(true);
      for (let count = 0; count < 20; count++) {
        commands.push(`command ${commands.length}`);
        await client.submit(bytes(commands.at(-1) ?? ""));
      }
    }
    await client.close();
    await server.stop();

    await using witness = await start(healthy);
    await using reader = await connect({ members: { a: witness.address } });
    expect(text(await reader.query(bytes("")))).toBe(commands.join());
  });
});

/** Lets the one of two members that leads hand over to the other. Returns false if none leads. */
async function moveLeader(endpoints: readonly string[]): Promise<boolean> {
  const statuses = (await Promise.all(endpoints.map((endpoint) => administer(endpoint, "maintenance/status", {})))) as {
    readonly header: { readonly member_id: string };
    readonly leader?: string;
  }[];
  const at = statuses.findIndex(({ header, leader }) => leader === header.member_id);
  if (at < 0) return false;
  await administer(endpoints[at] ?? "", "maintenance/transfer-leadership", {
    targetID: statuses[1 - at]?.header.member_id,
  });
  return true;
}
