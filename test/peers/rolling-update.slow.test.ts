import { connect } from "hawser/client";
import { limits, type Server, startServer } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { createZeromqTransport } from "hawser/transport/zeromq";
import { createZmtpTransport } from "hawser/transport/zmtp";
import { expect, onTestFinished, test } from "vitest";
import { freePort } from "../support/child-server.ts";
import { Journal, readJournal } from "../support/journal.ts";
import { describeWithEtcd, newPrefix, startEtcd } from "../support/real-etcd.ts";
import { until } from "../support/until.ts";
import { ConnectedClient } from "./connected-client.ts";

/** Restarts the leader of a cluster three times, and then a follower. */
describeWithEtcd("while a cluster is updated", () => {
  test.each([
    ["scala", "zmtp", createZmtpTransport],
    ["scala", "zeromq", createZeromqTransport],
    ["typescript", "zmtp", createZmtpTransport],
    ["typescript", "zeromq", createZeromqTransport],
  ] as const)("a deployed client in %s goes on over %s", async (kind, _name, createTransport) => {
    const { endpoints } = await startEtcd(1);
    const prefix = newPrefix();
    // A busy machine must not make the hand-over late.
    const { handOverTimeoutMs } = limits;
    Object.assign(limits, { handOverTimeoutMs: 60_000 });
    onTestFinished(() => void Object.assign(limits, { handOverTimeoutMs }));
    const addresses: Record<string, string> = {};
    for (const memberId of ["a", "b", "c"]) addresses[memberId] = `tcp://127.0.0.1:${await freePort()}`;
    const servers = new Map<string, Server>();
    onTestFinished(async () => {
      await Promise.all([...servers.values()].map((server) => server.stop()));
    });
    const start = async (memberId: string): Promise<void> => {
      const server = await startServer({
        memberId,
        address: addresses[memberId] ?? "",
        engine: etcdEngine({ memberId, endpoints, prefix, electionTimeoutMs: 60_000 }),
        stateMachine: new Journal(),
        transport: createTransport(),
      });
      servers.set(memberId, server);
    };
    const leader = () => [...servers].find(([, { leadership }]) => leadership.role === "leader")?.[0];
    for (const memberId of Object.keys(addresses)) await start(memberId);
    await until(() => leader() !== undefined);

    // The client in TypeScript connects only if its list begins with the leader.
    const first = leader() ?? "";
    const client = new ConnectedClient(kind, createTransport(), { [first]: addresses[first] ?? "", ...addresses });
    onTestFinished(() => client.close());
    const lines: string[] = [];
    let isOver = false;
    const working = (async () => {
      while (!isOver) {
        lines.push(`line ${lines.length}`);
        await client.submit(Buffer.from(lines.at(-1) ?? ""));
      }
    })();
    const successors: (string | undefined)[] = [];
    for (const isLeader of [true, true, true, false]) {
      const before = lines.length;
      await Promise.race([working, until(() => lines.length > before + 5)]);
      const memberId = Object.keys(addresses).find((name) => (name === leader()) === isLeader) ?? "";
      await servers.get(memberId)?.stop();
      await until(() => leader() !== undefined);
      if (isLeader) successors.push(leader());
      await start(memberId);
    }
    const last = lines.length;
    await until(() => lines.length > last + 5);
    isOver = true;
    await working;

    expect(client.ended).toBeUndefined();
    expect(client.farewells).toEqual(successors);
    const reader = await connect({ members: addresses });
    const journal = await readJournal(async (text) => Buffer.from(await reader.query(Buffer.from(text))).toString());
    await reader.close();
    expect(journal).toEqual(lines);
  });
});
