import { startAdminEndpoint } from "hawser/admin";
import { connect } from "hawser/client";
import type { StateMachine } from "hawser/server";
import { expect, test } from "vitest";
import { Probes } from "../../runtime/operations/admin/probes.ts";
import { operator, operatorToken } from "../support/operator-stage.ts";
import { describeWithEtcd } from "../support/real-etcd.ts";
import { deposit, type Name, startBanks } from "./banks.ts";
import { startBank } from "./stage.ts";

const notReady = (text: string) => ({ code: "ERR_MEMBERS_NOT_READY", message: expect.stringContaining(text) });
const invalid = (text: string) => ({ name: "InvalidArgumentError", message: expect.stringContaining(text) });

test("a single server refuses to move its leadership", async () => {
  const { server } = await startBank();
  await expect(server.moveLeadership()).rejects.toMatchObject(invalid("a is the only member"));
  await expect(server.moveLeadership({ timeoutMs: 0 })).rejects.toMatchObject(invalid("timeoutMs"));
  expect(await server.moveLeadership({ to: "a" })).toEqual({ leader: "a" });
});

describeWithEtcd("a move of the leadership", () => {
  test("goes round the members, while no command fails or is doubled", async () => {
    const banks = await startBanks();
    const balances: unknown[] = [];
    let isOver = false;
    const callers = [...Object.values(banks), ...Object.values(banks)].map(async (bank) => {
      while (!isOver) balances.push((await deposit(bank)).body?.["balance"]);
    });
    let from: Name = "a";
    for (const to of ["c", "b", "a", undefined, undefined] as const) {
      await expect.poll(() => balances.length).toBeGreaterThan(balances.length + 20);
      const leader = (await banks[from].server.moveLeadership({ to })).leader as Name;
      expect(leader).not.toBe(from);
      expect(banks[from].server.leadership).toEqual({ role: "follower", leader: to ?? leader });
      await expect.poll(() => banks[leader].server.leadership.role).toBe("leader");
      from = leader;
    }
    isOver = true;
    await Promise.all(callers);
    expect(new Set(balances)).toEqual(new Set(balances.map((_, at) => at + 1)));
    const reports = Object.values(banks).flatMap((bank) => bank.reports.map(({ type }) => type));
    expect(reports.filter((type) => type === "leading")).toHaveLength(6);
    expect(reports).not.toContain("entriesUnchecked");
  });

  test("is made by hawser leader, which may be repeated and takes only ready members", async () => {
    const banks = Object.values(await startBanks());
    const members = banks.map(({ server }) => ({ server, operatorToken, probes: new Probes(server) }));
    const admins = await Promise.all(members.map(startAdminEndpoint));
    const { leader } = operator();
    const run = (...args: string[]) => leader(...admins.map(({ address }) => address), ...args);
    expect(await run()).toEqual({ code: 0, printed: "a" });
    for (const flag of ["--to=c", "--to=c", "--from=a"]) expect(await run(flag)).toEqual({ code: 0, printed: "c" });
    for (const flag of ["--to=d", "--from=d"]) expect(await run(flag)).toMatchObject({ code: 2 });
    Object.assign(members[0]?.probes ?? {}, { isLeaving: true });
    expect(await run("--to=a")).toEqual({ code: 2, printed: expect.stringContaining("about to stop") });
    expect(await run("--from=c")).toEqual({ code: 0, printed: "b" });
    await admins[0]?.stop();
    expect(await run("--from=a")).toEqual({ code: 0, printed: "b" });
  });

  test("that is refused leaves the leader in its term", async () => {
    const { a, b, c } = await startBanks();
    const before = a.server.leadership;
    await expect(b.server.moveLeadership({ to: "b" })).rejects.toMatchObject({ code: "ERR_NOT_LEADER", leader: "a" });
    await expect(a.server.moveLeadership({ to: "d" })).rejects.toMatchObject(invalid("the other members are b, c"));
    expect(await a.server.moveLeadership({ to: "a" })).toEqual({ leader: "a" });
    await b.server.stop();
    await expect(a.server.moveLeadership({ to: "b", timeoutMs: 200 })).rejects.toMatchObject(
      notReady("b is stopping or has"),
    );
    a.server.setMembers({ a: a.server.address, d: b.server.address, c: c.server.address });
    await expect(a.server.moveLeadership({ to: "d", timeoutMs: 200 })).rejects.toMatchObject(
      notReady("d does not answer"),
    );
    expect(a.server.leadership).toEqual(before);
    expect(await a.server.moveLeadership()).toEqual({ leader: "c" });
  });

  test("to a member that does not take over lets the waiting commands go on", async () => {
    let waiting: ReturnType<typeof deposit> | undefined;
    const { a } = await startBanks((_, engine) => {
      const invite = engine.invite?.bind(engine);
      engine.invite = async () => {
        waiting = deposit(a);
        return invite?.("nobody", 200);
      };
      return {};
    });
    const before = a.server.leadership;
    await expect(a.server.moveLeadership({ to: "b" })).rejects.toMatchObject(notReady("b has not taken over"));
    expect((await waiting)?.body).toMatchObject({ balance: 1 });
    expect(a.server.leadership).toEqual(before);
  });

  test("passes over a member that has diverged", async () => {
    const answering = (byte: number): StateMachine => ({
      apply: () => Uint8Array.of(byte),
      query: () => Uint8Array.of(byte),
      snapshot: () => [Uint8Array.of(0)],
      restore: async () => {},
    });
    const { a } = await startBanks((name) => ({ admitAnonymous: true, stateMachine: answering(name === "b" ? 2 : 1) }));
    await using client = await connect({ members: { a: a.server.address } });
    await client.submit(Uint8Array.of(0));
    await expect(a.server.moveLeadership({ to: "b" })).rejects.toMatchObject(notReady("b has diverged"));
    expect(await a.server.moveLeadership()).toEqual({ leader: "c" });
    expect(await client.submit(Uint8Array.of(0))).toEqual(Uint8Array.of(1));
  });
});
