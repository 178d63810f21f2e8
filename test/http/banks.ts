import type { HttpApiOptions } from "hawser/http";
import type { ConsensusEngine, ServerOptions } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { expect } from "vitest";
import { freePorts } from "../../examples/cluster/etcd-process.ts";
import { newestLogFormat } from "../../runtime/protocol/replicated/log-formats.ts";
import { startEtcd } from "../support/real-etcd.ts";
import { type Answer, as, post, type Stage, startBank, user } from "./stage.ts";

export type Name = "a" | "b" | "c";

/** Starts the bank on three members in this process, of which `a` leads. `own` gives a member other options. */
export async function startBanks(
  own: (name: Name, engine: ConsensusEngine) => Partial<ServerOptions> = () => ({}),
  ofApi: Partial<HttpApiOptions> = { user },
): Promise<Record<Name, Stage>> {
  const { endpoints } = await startEtcd(1);
  const [first, second, third] = await freePorts(3);
  const members = { a: `tcp://127.0.0.1:${first}`, b: `tcp://127.0.0.1:${second}`, c: `tcp://127.0.0.1:${third}` };
  const start = (memberId: Name) => {
    // A busy machine must cause no election, and reach no time limit.
    const engine = etcdEngine({ endpoints, memberId, electionTimeoutMs: 15_000 });
    const limits = { invitationTimeoutMs: 60_000, leadershipMoveTimeoutMs: 60_000, followerWaitMaxMs: 60_000 };
    return startBank(ofApi, {
      memberId,
      address: members[memberId],
      members,
      engine,
      limits,
      ...own(memberId, engine),
    });
  };
  const a = await start("a");
  await expect.poll(() => a.server.leadership.role).toBe("leader");
  const [b, c] = [await start("b"), await start("c")];
  await a.server.upgrade();
  await expect
    .poll(() => [a, b, c].map(({ server }) => server.status().logFormat))
    .toEqual(Array(3).fill(newestLogFormat));
  return { a, b, c };
}

/** Adds 1 to the account of the user ann. */
export function deposit({ url }: Stage): Promise<Answer> {
  return post(`${url}/commands/Deposit`, { account: "ann", amount: 1 }, as("ann"));
}
