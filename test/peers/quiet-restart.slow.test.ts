import { once } from "node:events";
import { createConnection } from "node:net";
import { connect } from "hawser/client";
import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { webSocketServer } from "hawser/transport/websocket/server";
import { createZmtpTransport } from "hawser/transport/zmtp";
import { expect, onTestFinished, test } from "vitest";
import { freePort } from "../support/child-server.ts";
import { newDirectory } from "../support/directories.ts";
import { Journal } from "../support/journal.ts";
import { until } from "../support/until.ts";
import { ConnectedClient } from "./connected-client.ts";

test("a clean restart, clients that connect again and probes of the ports raise no alarm", async () => {
  const directory = newDirectory();
  const alarms: object[] = [];
  const alarm = (fields: object) => void alarms.push(fields);
  const logger = { debug() {}, info() {}, warn: alarm, error: alarm };
  const members = { "node-1": `tcp://127.0.0.1:${await freePort()}` };
  const start = () =>
    startServer({
      memberId: "node-1",
      address: members["node-1"],
      alsoAt: [{ address: "ws://127.0.0.1:0", transport: webSocketServer() }],
      engine: lmdbEngine({ directory }),
      stateMachine: new Journal(),
      logger,
    });
  await using first = await start();
  const deployed = (["scala", "typescript"] as const).map((kind) => {
    const client = new ConnectedClient(kind, createZmtpTransport(), members, 200);
    onTestFinished(() => client.close());
    return client;
  });
  const submit = (name: string) => Promise.all(deployed.map((client) => client.submit(Buffer.from(name))));
  await submit("before");
  const own = await connect({ members, logger });
  await own.disconnect();
  await first.stop();

  await using second = await start();
  for (const address of second.addresses) {
    for (const ending of ["end", "resetAndDestroy"] as const) {
      const probe = createConnection(Number(new URL(address).port), "127.0.0.1").resume();
      await once(probe, "connect");
      await once(probe[ending](), "close");
    }
  }
  await submit("after");
  await own.connect();
  await own.close();
  expect(alarms).toEqual([]);

  // A peer that speaks, and is no client, is still reported.
  const stranger = createConnection(Number(new URL(second.address).port), "127.0.0.1");
  stranger.on("error", () => {}).end("GET / HTTP/1.1\r\n\r\n");
  await until(() => alarms.length > 0);
  expect(alarms).toMatchObject([{ event: "connectionRefused" }]);
});
