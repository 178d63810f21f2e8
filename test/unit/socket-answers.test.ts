import { once } from "node:events";
import * as http2 from "node:http2";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { buffer } from "node:stream/consumers";
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { lengthPrefix, messageStream } from "../../runtime/wire/index.ts";
import { halfOpenIdleMs } from "../../runtime/wire/stream/limits.ts";

/** Servers that read their requests with `for await`, and clients that end their side before the answers arrive. */
const requests = messageStream(lengthPrefix(1), (frame) => frame);
const thirtyRequests = Buffer.from("0107".repeat(30), "hex");

async function connection(
  allowHalfOpen: boolean,
): Promise<{ client: Socket; socket: Socket; closed: Promise<unknown> }> {
  const server = createServer({ allowHalfOpen }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const client = connect((server.address() as AddressInfo).port, "127.0.0.1");
  const [socket] = await once(server, "connection");
  server.close();
  onTestFinished(() => {
    client.destroy();
    socket.destroy();
  });
  return { client, socket, closed: new Promise((resolve) => socket.on("close", resolve)) };
}

test("with keepOpen, answers that are written after the end of the input arrive", async () => {
  const { client, socket, closed } = await connection(true);
  client.end(thirtyRequests);
  const pending = [];
  for await (const request of requests.read(socket, { keepOpen: true })) pending.push(request);
  expect(socket.timeout).toBeUndefined();
  for (const _ of pending) {
    await nextTurn();
    socket.write("a");
  }
  socket.end();
  expect((await buffer(client)).length).toBe(30);
  await closed;
});

test.each([true, false])("large answers that are still queued arrive (allowHalfOpen: %s)", async (allowHalfOpen) => {
  const { client, socket, closed } = await connection(allowHalfOpen);
  client.end(thirtyRequests);
  const answer = Buffer.alloc(900_000);
  for await (const _ of requests.read(socket)) socket.write(answer);
  expect((await buffer(client)).length).toBe(30 * answer.length);
  await closed;
});

test("a server can answer after an input that ends within a frame", async () => {
  const { client, socket } = await connection(true);
  client.end(Uint8Array.of(5, 0));
  await expect(requests.read(socket, { keepOpen: true }).next()).rejects.toMatchObject({ code: "ERR_WIRE_TRUNCATED" });
  socket.end("too short");
  expect(String(await buffer(client))).toBe("too short");
});

test.each([undefined, 3_600_000])(
  "a socket whose peer does not read is closed when idle (timeout: %s)",
  async (timeout) => {
    const { client, socket, closed } = await connection(true);
    if (timeout !== undefined) socket.setTimeout(timeout);
    client.end(thirtyRequests);
    for await (const _ of requests.read(socket)) socket.write(Buffer.alloc(900_000));
    expect(socket.timeout).toBe(timeout ?? halfOpenIdleMs);
    socket.setTimeout(1);
    await closed;
  },
);

test("a break or a bad frame closes the socket", async () => {
  const left = await connection(true);
  left.client.write(thirtyRequests);
  for await (const _ of requests.read(left.socket)) break;
  expect(left.socket.destroyed).toBe(true);

  const { client, socket } = await connection(true);
  client.write(Uint8Array.of(200));
  await expect(requests.read(socket, { maxSize: 9 }).next()).rejects.toMatchObject({ code: "ERR_WIRE_TOO_LARGE" });
  expect(socket.destroyed).toBe(true);
});

test("a peer that leaves before its answers does not crash a server without an error listener", async () => {
  const { client, socket, closed } = await connection(true);
  client.end(thirtyRequests);
  for await (const _ of requests.read(socket, { keepOpen: true }));
  client.destroy();
  socket.write(Buffer.alloc(30_000_000));
  await closed;
  expect(socket.errored).toMatchObject({ syscall: "write" });
});

test("answers that the loop awaits arrive, and the socket closes without end()", async () => {
  const { client, socket, closed } = await connection(true);
  client.end(thirtyRequests);
  for await (const _ of requests.read(socket)) socket.write(await nextTurn("a"));
  expect(socket.writableEnded).toBe(true);
  expect((await buffer(client)).length).toBe(30);
  await closed;
});

test("a stream of HTTP/2 can be answered after the loop", async () => {
  const server = http2.createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const session = http2.connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  onTestFinished(() => {
    session.destroy();
    server.close();
  });
  const request = session.request({ ":method": "POST" }).end(thirtyRequests);
  const [stream] = await once(server, "stream");
  for await (const _ of requests.read(stream));
  stream.end("done");
  expect(String(await buffer(request))).toBe("done");
});
