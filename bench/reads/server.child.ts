/**
 * Runs a member in its own process, and reports its processor time in µs: `server.child.ts NAME MEMBERS ETCD ANSWERER`.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { httpApi } from "hawser/http";
import { startServer } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { api } from "../quotas/generated/http.ts";
import { tally, user } from "../quotas/tally.ts";
import { answerRequests } from "../transport/requests.ts";

const [, , memberId = "", membersJson = "", endpoint = "", answerer] = process.argv;
const members: Record<string, string> = JSON.parse(membersJson);
const engine = etcdEngine({ endpoints: [endpoint], memberId, prefix: `${answerer}/`, electionTimeoutMs: 10_000 });
// Without this method a follower forwards every query to the leader.
if (answerer === "leader") Object.assign(engine, { followerBarrier: undefined });
const address = members[memberId] ?? "";
// On a busy machine the follower would otherwise forward some queries.
const limits = { followerWaitMaxMs: 10_000 };
const server = await startServer({ memberId, members, address, engine, limits, stateMachine: tally(), onReport() {} });
const http = httpApi({ server, api, user, requestsPerSecond: Number.POSITIVE_INFINITY });
const url = await http.listen({ address: "http://127.0.0.1:0" });
while (server.leadership.role !== memberId) await sleep(10);
answerRequests({ port: Number(new URL(url).port) }, () => {
  const used = process.cpuUsage();
  return used.user + used.system;
});
