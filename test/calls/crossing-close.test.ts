/** A relay holds back the server's own close until the client has begun to close too. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { connectTransport, serveTransport } from "hawser/calls";
import { webSocket } from "hawser/transport/websocket";
import { webSocketServer } from "hawser/transport/websocket/server";
import { zmtp } from "hawser/transport/zmtp";
import { expect, onTestFinished, test } from "vitest";
import { until } from "../support/until.ts";
import { type ClientHandlers, clientCalls } from "./generated/shelf/calls.ts";
import { shelf } from "./shelf.ts";

/** Returns the port, and the server's end of the first connection. */
async function accept(): Promise<{ readonly port: number; readonly accepted: Promise<Socket> }> {
  const listener = createServer({ allowHalfOpen: true }).listen(0, "127.0.0.1");
  await once(listener, "listening");
  const accepted = new Promise<Socket>((resolve) =>
    listener.once("connection", (socket) => resolve(socket.on("error", () => {}))),
  );
  onTestFinished(async () => {
    listener.close();
    (await accepted).destroy();
  });
  return { port: (listener.address() as AddressInfo).port, accepted };
}

test.each([
  ["zmtp", "tcp", zmtp, zmtp],
  ["the package ws", "ws", webSocketServer(), webSocketServer()],
  ["the platform's WebSocket", "ws", webSocketServer(), webSocket({ WebSocket })],
])("over %s, a close that crosses the server's is no evidence", async (_, scheme, listening, connecting) => {
  const notes: string[] = [];
  const Note: ClientHandlers["Note"] = ({ key }, { peer }) => {
    notes.push(key);
    peer.end();
  };
  const handlers = { ...shelf, Note };
  await using server = await serveTransport(clientCalls, listening, `${scheme}://127.0.0.1:0`, handlers);
  const { port, accepted } = await accept();
  const relayed = server.address.replace(/:\d+/, `:${port}`);
  const client = connectTransport(clientCalls, connecting, relayed, { closeTimeoutMs: 1e6 });
  const near = await accepted;
  const far = connect({ host: "127.0.0.1", port: Number(new URL(server.address).port), allowHalfOpen: true });
  onTestFinished(() => void far.destroy());
  near.pipe(far.on("error", () => {}));
  far.pipe(near);
  await client.peek({ key: "" });

  far.unpipe(near);
  await client.send({ type: "Note", key: "read" });
  await until(() => notes.length > 0);
  const untilRelayed = (before = near.bytesRead) => until(() => near.bytesRead > before);
  await Promise.all([untilRelayed(), client.send({ type: "Note", key: "unread" })]);
  const closeRelayed = untilRelayed();
  const outcome = client.close().catch((error: unknown) => error);
  await Promise.race([closeRelayed, outcome]);
  if (far.readableEnded) near.end();
  else far.pipe(near);
  expect([await outcome, notes]).toMatchObject([{ code: "ERR_PEER_LOST" }, ["read"]]);
});

test.each([
  ["zmtp", "tcp", zmtp],
  ["WebSocket", "ws", webSocketServer()],
])("over %s, a close confirms no frame that has waited for its turn in vain", async (_, scheme, transport) => {
  let handled = 0;
  const Note: ClientHandlers["Note"] = (_message, { peer }) => {
    // This uses up the connection's turn, so the later frames of the chunk wait.
    if (++handled === 1) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
    if (handled === 16) peer.end();
  };
  const handlers = { ...shelf, Note };
  await using server = await serveTransport(clientCalls, transport, `${scheme}://127.0.0.1:0`, handlers, {
    onError() {},
  });
  const { port, accepted } = await accept();
  const client = connectTransport(clientCalls, transport, server.address.replace(/:\d+/, `:${port}`), { onError() {} });
  const near = await accepted;
  const far = connect({ host: "127.0.0.1", port: Number(new URL(server.address).port), allowHalfOpen: true });
  onTestFinished(() => void far.destroy());
  near.pipe(far.on("error", () => near.destroy())).pipe(near);
  await client.peek({ key: "" });

  far.cork();
  for (let count = 0; count < 40; count++) await client.send({ type: "Note", key: "" });
  const outcome = client.close().catch(({ code }) => code);
  await sleep(200);
  far.uncork();
  expect([await outcome, handled]).toEqual(["ERR_PEER_LOST", 16]);
});
