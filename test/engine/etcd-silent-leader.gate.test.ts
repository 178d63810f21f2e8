import type { ServerReport } from "hawser/server";
import { expect, test } from "vitest";
import { type EngineTimes, TimedEngine } from "../../runtime/operations/monitoring/timed-engine.ts";
import { GatewayAccess } from "../../runtime/server/member/gateway-listener.ts";
import type { CheckedServerOptions } from "../../runtime/server/options.ts";
import { createMemoryTransport } from "../../runtime/transport/memory.ts";
import { Notebook } from "../support/notebook.ts";
import { describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { committing, leading, startMember } from "./etcd-members.ts";

describeWithEtcd("a gateway without a link", () => {
  test("blames addresses and keys only after the leader has shown that it lives", async () => {
    const { endpoints } = await startEtcd(1);
    const leader = await startMember({ endpoints, prefix: "shop/", memberId: "a" });
    await leading(leader);
    const follower = await startMember({ endpoints, prefix: "shop/", memberId: "b" });
    await expect.poll(() => follower.engine.leadership).toMatchObject({ leader: "a" });
    const reports: ServerReport[] = [];
    const engine = new TimedEngine(follower.engine, () => ({}) as EngineTimes);
    const options: Partial<CheckedServerOptions> = {
      engine,
      stateMachine: new Notebook(),
      transport: createMemoryTransport(),
      onReport: (report) => void reports.push(report),
    };
    const access = new GatewayAccess(
      options as CheckedServerOptions,
      {} as never,
      () => [],
      () => false,
    );
    const { noteLink } = access.open(false);
    // No sign of the leader can arrive between these calls, as after its death.
    for (const _ of [1, 2, 3]) noteLink?.("no answer");
    expect([reports, access.isCutOff]).toEqual([[], false]);
    const missedAt = performance.now();
    await committing(leader, "alive");
    await expect.poll(() => engine.leaderHeardAt).toBeGreaterThan(missedAt);
    for (const _ of [1, 2]) noteLink?.("no answer");
    expect([reports, access.isCutOff]).toEqual([
      [{ type: "leaderUnreachable", leader: "a", problem: "no answer" }],
      true,
    ]);
  });
});
