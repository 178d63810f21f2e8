import { startServer, type Transport } from "hawser/server";
import { createZeromqTransport } from "hawser/transport/zeromq";
import { createZmtpTransport } from "hawser/transport/zmtp";
import { expect, onTestFinished, test } from "vitest";
import { followerEngine } from "../support/follower-engine.ts";
import { Journal } from "../support/journal.ts";
import { until } from "../support/until.ts";
import { ConnectedClient } from "./connected-client.ts";

/** A transport whose listener counts incoming frames. */
function counting(transport: Transport): Transport & { frames: number } {
  const counted: Transport & { frames: number } = {
    ...transport,
    frames: 0,
    listen: (address, handlers) =>
      transport.listen(address, {
        ...handlers,
        received(routingId, frame) {
          counted.frames += 1;
          handlers.received(routingId, frame);
        },
      }),
  };
  return counted;
}

/**
 * After a refusal the deployed client in TypeScript asks a follower again over the same connection. `zmtp` closes the
 * connection, so the client returns after a pause. libzmq cannot close it, so the client waits for an answer until its
 * own timeout, and then gives up.
 */
test.each([
  ["zmtp", createZmtpTransport],
  ["zeromq", createZeromqTransport],
] as const)("a client that asks a follower in a circle does so rarely over %s", async (_name, createTransport) => {
  const transport = counting(createTransport());
  await using server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: followerEngine("b"),
    stateMachine: new Journal(),
    transport,
  });
  const client = new ConnectedClient("typescript", createTransport(), { a: server.address, b: "" });
  onTestFinished(() => client.close());
  await until(() => client.dials > 5 || client.ended !== undefined);
  expect(transport.frames).toBeGreaterThan(0);
  // Each connection brings a request, and the same again after the refusal.
  expect(transport.frames).toBeLessThanOrEqual(2 * client.dials);
});
