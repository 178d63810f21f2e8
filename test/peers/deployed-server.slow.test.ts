import { connect } from "hawser/client";
import { startServer, type Transport } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { createZeromqTransport } from "hawser/transport/zeromq";
import { createZmtpTransport } from "hawser/transport/zmtp";
import { expect, onTestFinished, test } from "vitest";
import { decodeClientMessage, encodeServerMessage } from "../../generated/protocol/codec.ts";
import type { ServerMessage } from "../../generated/protocol/messages.ts";
import { freePort } from "../support/child-server.ts";
import { DeployedServerManner } from "../support/deployed-server.ts";
import { newDirectory } from "../support/directories.ts";
import { Journal, readJournal } from "../support/journal.ts";
import { inDeployedManner } from "./deployed-listener.ts";

/** Deployed zio-raft servers of version 1 do not limit answers, and do not answer CloseSession. */
const MiB = 2 ** 20;

test.each([
  ["zmtp", createZmtpTransport],
  ["zeromq", createZeromqTransport],
] as const)("a client takes a long answer of a deployed server over %s", async (_name, create) => {
  const address = await serve(create({ frameBytesMax: 64 * MiB, queueBytesMax: 64 * MiB }));
  const client = await connect({ members: { a: address }, transport: create() });
  const [long, short] = await Promise.all([client.query(new Uint8Array(1)), client.submit(Buffer.from("x"))]);
  expect(long).toHaveLength(2 * MiB);
  expect(Buffer.from(short).toString()).toBe("x");
  await client.close();
});

test.each([
  ["zmtp", createZmtpTransport],
  ["zeromq", createZeromqTransport],
] as const)("a client goes on when a deployed server is restarted over %s", async (_name, create) => {
  const directory = newDirectory();
  const address = `tcp://127.0.0.1:${await freePort()}`;
  const start = async () => {
    const manner = new DeployedServerManner();
    const server = await startServer({
      memberId: "a",
      address,
      engine: lmdbEngine({ directory }),
      stateMachine: new Journal(),
      transport: inDeployedManner(create(), manner),
      protocolVersionMax: 1,
    });
    return async () => {
      manner.isStopping = true;
      await server.stop();
    };
  };
  let stop = await start();
  const client = await connect({ members: { a: address }, transport: create() });
  const lines = Array.from({ length: 30 }, (_, count) => `line ${count}`);
  const submitted: Promise<unknown>[] = [];
  for (const [count, line] of lines.entries()) {
    const answer = client.submit(Buffer.from(line));
    submitted.push(answer);
    if (count < 10) await answer;
    if (count !== 20) continue;
    await stop();
    stop = await start();
  }
  await Promise.all(submitted);
  const journal = await readJournal(async (text) => Buffer.from(await client.query(Buffer.from(text))).toString());
  expect(journal).toEqual(lines);
  await client.close();
  await stop();
});

test("an answer that is longer than a client takes fails that call alone", async () => {
  const address = await serve(createZmtpTransport({ frameBytesMax: 64 * MiB, queueBytesMax: 64 * MiB }));
  const client = await connect({ members: { a: address }, transport: createZmtpTransport({ frameBytesMax: MiB }) });
  const seen: string[] = [];
  const watching = (async () => {
    for await (const { type } of client.status()) seen.push(type);
  })();
  const long = client.query(new Uint8Array(1));
  const short = client.submit(Buffer.from("x"));
  await expect(long).rejects.toMatchObject({
    code: "ERR_INVALID_RESULT",
    message: expect.stringMatching(/2097\d{3} bytes, this client's transport takes 1048576/),
  });
  expect(Buffer.from(await short).toString()).toBe("x");
  await client.close();
  await watching;
  expect(seen).toEqual(["connected", "closed"]);
});

/** Answers each query with 2 MiB, and returns each command. */
async function serve(transport: Transport): Promise<string> {
  const listener = await transport.listen("tcp://127.0.0.1:0", {
    connected() {},
    lost() {},
    failed() {},
    received(routingId, frame) {
      const { message } = decodeClientMessage(frame);
      const say = (answer: ServerMessage) => listener.send(routingId, encodeServerMessage(answer, 1));
      const rest = { sessionTimeout: 0, members: [] };
      if (message.type === "CreateSession")
        say({ type: "SessionCreated", sessionId: "s1", nonce: message.nonce, ...rest });
      if (message.type === "ClientRequest")
        say({ type: "ClientResponse", requestId: message.requestId, result: message.payload, commitIndex: 0 });
      if (message.type === "Query")
        say({ type: "QueryResponse", correlationId: message.correlationId, result: new Uint8Array(2 * MiB) });
      if (message.type === "KeepAlive") say({ type: "SessionClosed", reason: "SessionError" });
    },
  });
  onTestFinished(() => listener.close());
  return listener.address;
}
