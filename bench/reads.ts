/** `npm run bench -- reads` measures what a query over HTTP at a follower costs each member. See bench/README.md. */
import { Agent, request } from "node:http";
import { freePorts, startEtcdCluster } from "../examples/cluster/etcd-process.ts";
import { median } from "./measure.ts";
import { readOptions } from "./options.ts";
import { progress, report } from "./report.ts";
import type { ReadCost, ReadsMeasurements } from "./show/reads.ts";
import { killPeersAtExit, Peer } from "./transport/process.ts";

const IN_FLIGHT = 64;
const [rounds, queriesOfCaller] = readOptions().quick ? [1, 20] : [3, 100];
const agent = new Agent({ keepAlive: true });

killPeersAtExit();
const etcd = await startEtcdCluster(1);
try {
  report("reads", { leader: await measure("leader"), follower: await measure("follower") });
} finally {
  await etcd.end();
}
process.exit();

async function measure(answerer: keyof ReadsMeasurements): Promise<ReadCost> {
  const [first, second] = await freePorts(2);
  const members = JSON.stringify({ leader: `tcp://127.0.0.1:${first}`, follower: `tcp://127.0.0.1:${second}` });
  const start = (name: string) =>
    Peer.start("../reads/server.child.ts", name, members, etcd.endpoints.join(), answerer);
  const [leader, follower] = [await start("leader"), await start("follower")];
  const usedUs = () => Promise.all([leader.ask({ kind: "cpu" }), follower.ask({ kind: "cpu" })]);
  const caller = async () => {
    for (let count = 0; count < queriesOfCaller; count++) await query(follower.port);
  };
  const turns: (readonly [number, number])[] = [];
  // Round 0 warms up.
  for (let round = 0; round <= rounds; round++) {
    progress(`the ${answerer} answers: round ${round} of ${rounds}`);
    const before = await usedUs();
    await Promise.all(Array.from({ length: IN_FLIGHT }, caller));
    const after = await usedUs();
    if (round > 0) turns.push([after[0] - before[0], after[1] - before[1]]);
  }
  await Promise.all([leader.stop(), follower.stop()]);
  const perQuery = (at: 0 | 1) => median(turns.map((turn) => turn[at])) / (IN_FLIGHT * queriesOfCaller);
  return { leaderUs: perQuery(0), followerUs: perQuery(1) };
}

function query(port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const options = { method: "POST", agent, headers: { authorization: "Bearer acme" } };
    const sent = request(`http://127.0.0.1:${port}/queries/Read`, options, (response) => {
      if (response.statusCode === 200) response.resume().on("end", resolve);
      else reject(new Error(`a query has got the status ${response.statusCode}`));
    });
    sent.on("error", reject).end();
  });
}
