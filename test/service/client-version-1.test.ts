import { connect, type ObservedEvent } from "hawser/client";
import { decodeClientMessage, encodeServerMessage, type ServerMessage } from "hawser/protocol";
import { createZmtpTransport } from "hawser/transport/zmtp";
import { expect, test } from "vitest";

/** A server that behaves like a deployed one: it has long answers, and does not answer the end of a session. */
async function serveVersion1(answerBytes: number): Promise<{ address: string; queries: number } & AsyncDisposable> {
  const transport = createZmtpTransport({ frameBytesMax: 2 ** 26, queueBytesMax: 2 ** 27 });
  let hasSession = false;
  const listener = await transport.listen("tcp://127.0.0.1:0", {
    connected: () => {},
    lost: () => {},
    failed: () => {},
    received(routingId, frame) {
      const { message } = decodeClientMessage(frame);
      const say = (answer: ServerMessage): void => listener.send(routingId, encodeServerMessage(answer, 1));
      if (message.type === "CreateSession") {
        hasSession = true;
        say({ type: "SessionCreated", sessionId: SESSION_ID, nonce: message.nonce, sessionTimeout: 0, members: [] });
      } else if (message.type === "CloseSession") {
        hasSession = false;
      } else if (!hasSession) {
        say({ type: "SessionClosed", reason: "SessionError" });
      } else if (message.type === "Query") {
        server.queries += 1;
        say({ type: "QueryResponse", correlationId: message.correlationId, result: new Uint8Array(answerBytes) });
      } else if (message.type === "ClientRequest") {
        say({ type: "ClientResponse", requestId: message.requestId, result: message.payload, commitIndex: 0 });
      }
    },
  });
  const server = { address: listener.address, queries: 0, [Symbol.asyncDispose]: () => listener.close() };
  return server;
}

test("an answer that is longer than what we send is taken, and the others go on", async () => {
  await using server = await serveVersion1(20 * 2 ** 20);
  const client = await connect({ members: { a: server.address } });
  const [long, short] = await Promise.all([client.query(Buffer.from("list")), client.submit(Buffer.from("x"))]);
  expect([long.length, short.length, server.queries]).toEqual([20 * 2 ** 20, 1, 1]);
  await client.close();
});

test("closing waits for no word that never comes", async () => {
  await using server = await serveVersion1(1);
  const client = await connect({ members: { a: server.address } });
  const seen: ObservedEvent[] = [];
  const events = client.events();
  const reading = (async () => {
    for await (const { event } of events) seen.push(event);
  })();
  await client.close();
  await reading;
  // The server's message ended the session, not a timeout.
  expect(seen.at(-1)).toEqual({ type: "received", version: 1, messages: ["SessionClosed"] });
});

const SESSION_ID = "0b9e2c64-5d0f-4c1a-9a37-6a5f1f0d7e21";
