import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { type ClientMessage, decodeServerMessage, encodeClientMessage } from "hawser/protocol";
import { type StateMachine, startServer, type Transport } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { webSocket } from "hawser/transport/websocket";
import { webSocketServer } from "hawser/transport/websocket/server";
import { createZmtpTransport } from "hawser/transport/zmtp";
import { expect, onTestFinished, test } from "vitest";
import { until } from "../support/until.ts";

const LONG = new Uint8Array(300_000);

const stateMachine: StateMachine = {
  apply(_command, { send, session }) {
    send(session.sessionId, LONG);
    return LONG;
  },
  query: () => LONG,
  snapshot: () => [],
  async restore() {},
};

test.each([
  ["tcp://127.0.0.1:0", createZmtpTransport, createZmtpTransport],
  ["ws://127.0.0.1:0/hawser", webSocketServer, webSocket],
] as const)(
  "long frames reach a client once, although it repeats its requests, at %s",
  async (address, own, theirs) => {
    // The place that is tested is the second one, so that its connections have other numbers than in their listener.
    await using server = await startServer({
      memberId: "a",
      address: "tcp://127.0.0.1:0",
      alsoAt: [{ address, transport: own() }],
      engine: memoryEngine(),
      stateMachine,
      resendAfterMs: 20,
    });
    const link = await slowLink(server.addresses[1] ?? "");
    const { types, send } = peerOf(theirs(), link.address);
    send({ type: "CreateSession", capabilities: { x: "1" }, nonce: 5n });
    await until(() => types.length === 1);

    link.hold();
    const payload = new Uint8Array(1);
    for (let count = 0; count < 5; count++) {
      send({ type: "ClientRequest", requestId: 1, lowestPendingRequestId: 1, payload, createdAt: 7 });
      send({ type: "Query", correlationId: "1", payload, createdAt: 7 });
      await until(() => link.heldBytes() >= 3 * LONG.length);
      await delay(30);
    }
    send({ type: "ServerRequestAck", requestId: 1 });
    send({ type: "Query", correlationId: "2", payload, createdAt: 8 });
    await until(() => server.sessions()[0]?.serverRequestsPending === 0 && link.heldBytes() >= 4 * LONG.length);
    send({ type: "KeepAlive", timestamp: 1 });
    link.release();
    await until(() => types.includes("KeepAliveResponse"));
    expect(types.slice(1, -1).toSorted()).toEqual([
      "ClientResponse",
      "QueryResponse",
      "QueryResponse",
      "ServerRequest",
    ]);
  },
);

function peerOf(transport: Transport, address: string): { types: string[]; send(message: ClientMessage): void } {
  const types: string[] = [];
  const received = (frame: Uint8Array) => void types.push(decodeServerMessage(frame).message.type);
  const connection = transport.connect(address, { received, lost() {} });
  onTestFinished(() => connection.close());
  return { types, send: (message) => connection.send(encodeClientMessage(message, 1)) };
}

/** A link that takes the server's bytes at once, as the buffers of a network do, and can keep them from the client. */
async function slowLink(target: string) {
  let held: Buffer[] | undefined;
  let pass = (_bytes: Buffer): unknown => undefined;
  const port = /:(\d+)/.exec(target)?.[1] ?? "";
  const link = createServer((client) => {
    const server = connect(Number(port), "127.0.0.1").on("error", () => {});
    pass = (bytes) => client.write(bytes);
    client.on("error", () => {}).pipe(server);
    server.on("data", (bytes: Buffer) => held?.push(bytes) ?? pass(bytes)).on("close", () => client.destroy());
  }).listen(0, "127.0.0.1");
  await once(link, "listening");
  onTestFinished(() => void link.close());
  return {
    address: target.replace(`:${port}`, `:${(link.address() as AddressInfo).port}`),
    heldBytes: () => held?.reduce((sum, { length }) => sum + length, 0) ?? 0,
    hold(): void {
      held = [];
    },
    release(): void {
      pass(Buffer.concat(held ?? []));
      held = undefined;
    },
  };
}
