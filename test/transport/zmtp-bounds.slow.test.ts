import { once } from "node:events";
import { type Socket, connect as tcpConnect } from "node:net";
import { afterEach, expect, test } from "vitest";
import { limits } from "../../runtime/limits.ts";
import { zmtp } from "../../runtime/transport/zmtp/index.ts";
import { Stage } from "../support/interop.ts";
import { connectAsClient, frame, greeting, pingWithoutLifetime } from "../support/zmtp.ts";
import { attackedServer, flood } from "./attacked-server.ts";

/** Measures how much memory an attacker can make a server use, in a process that does nothing else. */
const stage = new Stage();
afterEach(() => stage.clear());

const MiB = 1024 * 1024;

async function guestAt(port: number): Promise<Socket> {
  const guest = tcpConnect(port, "127.0.0.1");
  stage.defer(async () => guest.destroy());
  guest.on("error", () => {});
  await once(guest, "connect");
  return guest.resume();
}

async function clientAt(port: number): Promise<Socket> {
  const guest = await connectAsClient(port);
  stage.defer(async () => guest.destroy());
  return guest;
}

test("frames of the greatest length that are never finished cost what was sent of them", async () => {
  const { bystander, port, ask } = await attackedServer(stage, zmtp);
  const before = await ask("memory");
  const header = Buffer.from([2, 0, 0, 0, 0, 0, 0, 0, 0]);
  header.writeUInt32BE(limits.frameBytesMax, 5);
  const begun = Buffer.concat([header, Buffer.alloc(10_000)]);
  const guests = await Promise.all(Array.from({ length: 300 }, () => clientAt(port)));
  // The PONG shows that the server has received everything before it.
  await Promise.all(
    guests.map((guest) => {
      const pong = once(guest, "data");
      guest.write(Buffer.concat([pingWithoutLifetime, begun]));
      return pong;
    }),
  );
  expect(await bystander.echo("during")).toBe("during");
  const grown = (await ask("memory")) - before;
  expect(grown).toBeGreaterThan(300 * 10_000);
  // Four times the received bytes, plus the memory of a connection.
  expect(grown).toBeLessThan(300 * (40_000 + 32 * 1024));
});

/** The bytes to send, and the length of their answers. */
const floods = {
  "small messages": { unit: frame(10), answerBytes: 12 },
  "empty messages": { unit: frame(0), answerBytes: 2 },
  "long messages": { unit: frame(255), answerBytes: 257 },
  PINGs: { unit: pingWithoutLifetime, answerBytes: 7 },
};

test.each(Object.entries(floods))(
  "a flood of %s from a client that reads nothing is not taken in",
  async (_name, { unit, answerBytes }) => {
    const attacked = await attackedServer(stage, zmtp);
    const { bystander, port, ask } = attacked;
    const before = await ask("memory");
    const guest = await clientAt(port);
    guest.pause();
    let isLost = false;
    guest.on("close", () => {
      isLost = true;
    });
    const piece = Buffer.concat(Array.from({ length: Math.ceil(MiB / unit.byteLength) }, () => unit));
    const sent = await flood(guest, piece, attacked);
    const expected = (sent / unit.byteLength) * answerBytes;
    expect(isLost).toBe(false);
    // The kernel's buffers in both directions, and half of the queue's limit.
    expect(sent).toBeLessThan(48 * MiB);
    expect((await ask("memory")) - before).toBeLessThan(2 * limits.connectionQueueBytesMax);
    expect(await bystander.echo("after")).toBe("after");
    // When the client reads, it gets its answers and can continue.
    let read = 0;
    const answered = new Promise<void>((resolve) => {
      guest.on("data", (bytes: Buffer) => {
        read += bytes.byteLength;
        if (read >= expected) resolve();
      });
    });
    guest.resume();
    await answered;
    expect((await ask("memory")) - before).toBeLessThan(8 * MiB);
  },
);

test("connections that come and go leave no memory and no descriptors behind", async () => {
  const { port, ask } = await attackedServer(stage, zmtp);
  const visit = async (count: number): Promise<void> => {
    for (let round = 0; round < count; round += 100) {
      const guests = await Promise.all(
        Array.from({ length: 100 }, (_, index) => (index % 2 === 0 ? clientAt(port) : guestAt(port))),
      );
      for (const [index, guest] of guests.entries()) {
        guest.write(index % 2 === 0 ? frame(100) : greeting);
        if (index % 3 === 0) guest.resetAndDestroy();
        else guest.destroy();
      }
    }
  };
  await visit(1_000);
  const descriptors = await ask("descriptors");
  const memory = await ask("memory");
  await visit(2_000);
  await expect.poll(() => ask("descriptors")).toBeLessThanOrEqual(descriptors);
  expect((await ask("memory")) - memory).toBeLessThan(2 * MiB);
});

test("a server without descriptors waits for some without spinning", async () => {
  const { bystander, port, ask } = await attackedServer(stage, zmtp, 'ulimit -n 60; exec "$@"');
  const guests = await Promise.all(Array.from({ length: 100 }, () => guestAt(port)));
  // The server closes connections for which it had no descriptor.
  await expect.poll(() => guests.filter((guest) => guest.closed).length).toBeGreaterThan(40);
  expect(await ask("cpu")).toBeLessThan(0.2);
  expect(await bystander.echo("during")).toBe("during");
  for (const guest of guests) guest.destroy();
  // It may have missed some connections, but serves new ones.
  await expect.poll(() => ask("descriptors").then((count) => count < 40)).toBe(true);
  const newcomer = stage.connect(zmtp, `tcp://127.0.0.1:${port}`);
  expect(await newcomer.echo("hello")).toBe("hello");
  expect(bystander.lost.count).toBe(0);
});
