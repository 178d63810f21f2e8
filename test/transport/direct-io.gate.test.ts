import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import {
  acceptDirectly,
  connectDirectly,
  readBytesMax,
  writeDirectly,
} from "../../runtime/transport/zmtp/direct-io.ts";

/** The sockets of ZMTP share one buffer for reading, and those of a server rest on a handle that Node does not document. */
async function pair() {
  const server = createServer({ pauseOnConnect: true }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const client = connectDirectly({ host: "127.0.0.1", port: (server.address() as AddressInfo).port });
  const [accepted] = (await once(server, "connection")) as [Socket];
  const served = acceptDirectly(accepted);
  for (const socket of [client, served]) socket.on("error", () => {});
  onTestFinished(() => {
    client.destroy();
    served.destroy();
    server.close();
  });
  return { client, accepted, served };
}

async function allOf(socket: Socket): Promise<Buffer> {
  const pieces: Buffer[] = [];
  socket.on("data", (piece: Buffer) => pieces.push(piece)).resume();
  await once(socket, "end");
  return Buffer.concat(pieces);
}

test("this version of Node lets an accepted socket read directly, and the socket keeps its address", async () => {
  const { accepted, served, client } = await pair();
  expect(served).not.toBe(accepted);
  expect(served.remotePort).toBe(client.localPort);
});

test("pieces stay as they were while other sockets read, and the end comes after them", async () => {
  const pairs = await Promise.all([pair(), pair(), pair(), pair()]);
  await Promise.all(
    pairs.map(async ({ client, served }, index) => {
      const [from, to] = index % 2 === 0 ? [client, served] : [served, client];
      const bytes = randomBytes(1_000_003);
      from.write(bytes.subarray(0, 3));
      from.end(bytes.subarray(3));
      expect((await allOf(to)).equals(bytes)).toBe(true);
    }),
  );
});

test("a pause holds, also in the tick of a resume", async () => {
  const { client, served } = await pair();
  let received = 0;
  served.on("data", (piece) => {
    received += piece.length;
  });
  served.resume().pause();
  client.write(Buffer.alloc(20 * readBytesMax));
  // While another socket reads more than that, this one has had its turns too.
  const other = await pair();
  other.client.end(Buffer.alloc(40 * readBytesMax));
  await allOf(other.served);
  expect(received).toBeLessThanOrEqual(readBytesMax);
  served.resume();
  await expect.poll(() => received).toBe(20 * readBytesMax);
});

test("a direct write takes what the kernel has room for, and never overtakes bytes that wait in the stream", async () => {
  const { client, served } = await pair();
  await expect.poll(() => client.connecting).toBe(false);
  const bytes = randomBytes(32 * 2 ** 20);
  let taken = 0;
  for (let count = -1; count !== 0; taken += count) count = writeDirectly(client, bytes.subarray(taken));
  expect(taken).toBeGreaterThan(0);
  client.write(bytes.subarray(taken));
  const received = allOf(served);
  while (client.writableLength > 0) {
    expect(writeDirectly(client, Buffer.from("too early"))).toBe(0);
    await new Promise((resolve) => setImmediate(resolve));
  }
  client.end();
  expect((await received).equals(bytes)).toBe(true);
});

test("a direct write takes nothing before the connection stands, or after its end", async () => {
  const { client, served } = await pair();
  const early = connectDirectly({ host: "127.0.0.1", port: served.localPort ?? 0 }).on("error", () => {});
  expect(writeDirectly(early, Buffer.from("a"))).toBe(0);
  early.destroy();
  client.destroy();
  expect(writeDirectly(client, Buffer.from("a"))).toBe(0);
});
