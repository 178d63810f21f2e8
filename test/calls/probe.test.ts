import { decodeServerMessage, encodeClientMessage } from "hawser/protocol";
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { createZmtpTransport } from "hawser/transport/zmtp";
import { expect, onTestFinished, test } from "vitest";
import { Dealer } from "zeromq";

function dealerAt(address: string, probeRouter: boolean): Dealer {
  // A second connection would hide the loss of the first.
  const dealer = new Dealer({ probeRouter, linger: 0, reconnectInterval: -1, receiveTimeout: 10_000 });
  dealer.connect(address);
  onTestFinished(() => dealer.close());
  return dealer;
}

test.each([
  { name: "acceptDealers", options: { acceptDealers: true }, envelope: [] },
  { name: "its own transport", options: { transport: createZmtpTransport({ acceptDealers: true }) }, envelope: [""] },
])("a service with $name ignores a DEALER's probe, but no later empty message", async ({ options, envelope }) => {
  const reports: string[] = [];
  const nothing = () => new Uint8Array();
  await using server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: memoryEngine(),
    stateMachine: { apply: nothing, query: nothing, snapshot: () => [], restore: async () => {} },
    onReport: ({ type }) => void reports.push(type),
    ...options,
  });
  const dealer = dealerAt(server.address, true);
  const request = encodeClientMessage({ type: "CreateSession", capabilities: { test: "1" }, nonce: 1n }, 1);
  await dealer.send([...envelope, request]);
  expect(decodeServerMessage(Buffer.concat(await dealer.receive())).message.type).toBe("SessionCreated");
  expect(reports).not.toContain("malformedFrame");
  await dealer.send([...envelope, ""]);
  await expect.poll(() => reports).toContain("malformedFrame");
});

test("a program's own listener gets an empty first message", async () => {
  const lengths: number[] = [];
  const listener = await createZmtpTransport({ acceptDealers: true }).listen("tcp://127.0.0.1:0", {
    connected() {},
    received: (_, frame) => lengths.push(frame.length),
    lost() {},
    failed() {},
  });
  onTestFinished(() => listener.close());
  await dealerAt(listener.address, false).send("");
  await expect.poll(() => lengths).toEqual([0]);
});
