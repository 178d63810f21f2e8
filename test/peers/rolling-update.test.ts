import { connect } from "hawser/client";
import { type Server, startServer } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { createZeromqTransport } from "hawser/transport/zeromq";
import { createZmtpTransport } from "hawser/transport/zmtp";
import { expect, onTestFinished, test } from "vitest";
import { freePort } from "../support/child-server.ts";
import { Journal, readJournal } from "../support/journal.ts";
import { describeWithEtcd, newPrefix, startEtcd } from "../support/real-etcd.ts";
import { until } from "../support/until.ts";
import { ConnectedClient } from "./connected-client.ts";

/**
 * Restarts every server of a cluster, one after the other, the leader first. The deployed client in TypeScript is not
 * tested here, because it only asks one member and gives up when another leads.
 */
describeWithEtcd("while a cluster is updated", () => {
  test.each([
    ["zmtp", createZmtpTransport],
    ["zeromq", createZeromqTransport],
  ] as const)("a deployed client in Scala goes on over %s", async (_name, createTransport) => {
    const { endpoints } = await startEtcd(1);
    const prefix = newPrefix();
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
        engine: etcdEngine({ memberId, endpoints, prefix }),
        stateMachine: new Journal(),
        transport: createTransport(),
      });
      servers.set(memberId, server);
    };
    const leader = () => [...servers].find(([, { leadership }]) => leadership.role === "leader")?.[0];
    for (const memberId of Object.keys(addresses)) await start(memberId);
    await until(() => leader() !== undefined);

    const client = new ConnectedClient("scala", createTransport(), addresses);
    onTestFinished(() => client.close());
    const lines: string[] = [];
    let isOver = false;
    const working = (async () => {
      while (!isOver) {
        lines.push(`line ${lines.length}`);
        await client.submit(Buffer.from(lines.at(-1) ?? ""));
      }
    })();
    const first = leader() ?? "";
    for (const memberId of [first, ...Object.keys(addresses).filter((other) => other !== first)]) {
      const before = lines.length;
      await until(() => lines.length > before + 5);
      await servers.get(memberId)?.stop();
      await start(memberId);
    }
    const last = lines.length;
    await until(() => lines.length > last + 5);
    isOver = true;
    await working;

    expect(client.ended).toBeUndefined();
    const reader = await connect({ members: addresses });
    const journal = await readJournal(async (text) => Buffer.from(await reader.query(Buffer.from(text))).toString());
    await reader.close();
    expect(journal).toEqual(lines);
  });
});
