import { once } from "node:events";
import { type Socket, connect as tcpConnect } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import { afterEach, describe, expect, test } from "vitest";
import { limits } from "../../runtime/limits.ts";
import { webSocketServer } from "../../runtime/transport/websocket/server.ts";
import { portIn, Stage } from "../support/interop.ts";
import { attackedServer, flood } from "./attacked-server.ts";

/** Tests attacks on a server for browsers. The attack ends, and other clients are served. */
const stage = new Stage();
const usual = { ...limits };
afterEach(async () => {
  await stage.clear();
  Object.assign(limits, usual);
});
const transport = webSocketServer();

async function listen() {
  const server = await stage.listen(transport, { address: "ws://127.0.0.1:0", echoes: true });
  const bystander = stage.connect(transport, server.listener.address);
  expect(await bystander.echo("before")).toBe("before");
  return { server, bystander, port: portIn(server.listener.address) };
}

/** A connection that reads everything. */
function guestAt(port: number): Socket {
  const guest = tcpConnect(port, "127.0.0.1");
  stage.defer(async () => guest.destroy());
  guest.on("error", () => {});
  return guest.resume();
}

/** A connection whose handshake is complete. */
async function clientAt(port: number): Promise<Socket> {
  const guest = guestAt(port);
  guest.write(upgrade);
  await once(guest, "data");
  return guest;
}

function closed(guest: Socket): Promise<unknown> {
  return guest.destroyed ? Promise.resolve() : new Promise((resolve) => guest.once("close", resolve));
}

const upgrade = [
  "GET / HTTP/1.1",
  "Host: localhost",
  "Connection: Upgrade",
  "Upgrade: websocket",
  "Sec-WebSocket-Version: 13",
  "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==",
  "Sec-WebSocket-Protocol: hawser.1",
  "\r\n",
].join("\r\n");

/** A frame of a client, masked with zeros. */
function frame(opcode: number, length: number): Buffer {
  return Buffer.concat([Buffer.from([0x80 | opcode, 0x80 | length, 0, 0, 0, 0]), Buffer.alloc(length, 0x78)]);
}
const [text, binary, ping] = [1, 2, 9];

describe("a peer that asks for no WebSocket is closed at once", () => {
  const badPeers: Readonly<Record<string, string | Buffer>> = {
    "random bytes": Buffer.from(Array.from({ length: 5_000 }, (_, index) => (index * 7_919 + 13) & 0xff)),
    "a TLS hello": Buffer.from("16030100c8010000c40303", "hex"),
    "a page": "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n",
    "another path": upgrade.replace("GET / ", "GET /elsewhere "),
    "a path that is no URL": upgrade.replace("GET / ", "GET // "),
    "another subprotocol": upgrade.replace("hawser.1", "chat"),
    "a subprotocol that is none": upgrade.replace("hawser.1", "hawser.1, (hawser)"),
    "no key": upgrade.replace("AAAA==", ""),
    "endless headers": upgrade.replace("\r\n\r\n", `\r\nX: ${"x".repeat(100_000)}\r\n\r\n`),
  };

  test.each(Object.entries(badPeers))("%s", async (_name, bytes) => {
    const { server, bystander, port } = await listen();
    for (let round = 0; round < 10; round++) {
      const guest = guestAt(port);
      guest.write(bytes);
      await closed(guest);
    }
    expect(await bystander.echo("after")).toBe("after");
    expect([server.connected.count, server.lost.count, server.failed.count]).toEqual([1, 0, 0]);
  });
});

describe("a client that sends what is no frame is closed", () => {
  const clients: Readonly<Record<string, Buffer>> = {
    "2^63 bytes": Buffer.from([0x82, 0xff, 0x7f, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0, 0, 0, 0]),
    "a byte too many": Buffer.from([0x82, 0xff, 0, 0, 0, 0, 0, 0x14, 0, 1, 0, 0, 0, 0]),
    "a frame that is not masked": Buffer.from([0x82, 1, 7]),
    "an unknown opcode": frame(3, 1),
    "a compressed frame": Buffer.from([0xc2, 0x81, 0, 0, 0, 0, 7]),
    text: frame(text, 5),
    "a message that never ends": Buffer.concat([
      Buffer.from([0x02, 0x80, 0, 0, 0, 0]),
      ...Array.from({ length: 40_000 }, () => Buffer.from([0x00, 0x80, 0, 0, 0, 0])),
    ]),
    rubbish: Buffer.alloc(5_000, 0xa5),
  };

  test.each(Object.entries(clients))("%s", async (_name, bytes) => {
    const { server, bystander, port } = await listen();
    for (let round = 0; round < 5; round++) {
      const guest = await clientAt(port);
      guest.write(bytes);
      await Promise.all([closed(guest), server.lost.next()]);
    }
    expect(await bystander.echo("after")).toBe("after");
    expect([bystander.lost.count, server.lost.count, server.failed.count]).toEqual([0, 5, 0]);
  });
});

describe("a peer that does not finish the handshake is closed at its deadline", () => {
  const late = { silence: "", "half a request": upgrade.slice(0, 60) };

  test.each(Object.entries(late))("%s", async (_name, bytes) => {
    Object.assign(limits, { handshakeTimeoutMs: 200 });
    const { server, bystander, port } = await listen();
    const guests = Array.from({ length: 10 }, () => guestAt(port));
    for (const guest of guests) guest.write(bytes);
    await Promise.all(guests.map((guest) => closed(guest)));
    // Node has a limit of its own for requests, which gives another reason.
    for (const _ of guests) expect((await server.refused.next()).reason).toContain("no handshake within 200 ms");
    expect(await bystander.echo("after")).toBe("after");
  });

  test("one whose token is never checked", async () => {
    Object.assign(limits, { handshakeTimeoutMs: 200 });
    const forever = webSocketServer({ user: () => new Promise(() => {}) });
    const server = await stage.listen(forever, { address: "ws://127.0.0.1:0" });
    const guest = guestAt(portIn(server.listener.address));
    guest.write(upgrade);
    await closed(guest);
    expect(server.connected.count).toBe(0);
  });
});

test("beyond the limit of handshakes the oldest is closed", async () => {
  Object.assign(limits, { handshakesMax: 5 });
  const { server, bystander, port } = await listen();
  const guests: Socket[] = [];
  for (let count = 0; count < 8; count++) {
    const guest = guestAt(port);
    await once(guest, "connect");
    guests.push(guest);
  }
  await Promise.all(guests.slice(0, 3).map((guest) => closed(guest)));
  expect(server.listener.load?.()).toMatchObject({ connections: 1, handshaking: 5 });
  expect(await bystander.echo("after")).toBe("after");
});

test("beyond the limit of connections nobody is admitted", async () => {
  Object.assign(limits, { connectionsMax: 2 });
  const { port, bystander } = await listen();
  await clientAt(port);
  await closed(guestAt(port));
  expect(await bystander.echo("after")).toBe("after");
});

test("a client that is gone without a word is lost", async () => {
  Object.assign(limits, { heartbeatIntervalMs: 1_000 });
  const { server, bystander, port } = await listen();
  await clientAt(port);
  // The guest answers no ping.
  await server.lost.next();
  expect(await bystander.echo("after")).toBe("after");
});

test("a client that floods and resets takes only itself down", async () => {
  const { server, bystander, port } = await listen();
  const piece = Buffer.concat(Array.from({ length: 2_000 }, (_, index) => frame(index % 5 === 0 ? ping : binary, 10)));
  for (let round = 0; round < 20; round++) {
    const guest = await clientAt(port);
    guest.pause();
    for (let count = 0; count < 1 + (round % 10); count++) guest.write(piece);
    for (let turn = 0; turn < round % 4; turn++) await nextTurn();
    guest.resetAndDestroy();
    await server.lost.next();
    expect(await bystander.echo("during")).toBe("during");
  }
  expect([bystander.lost.count, server.lost.count, server.failed.count]).toEqual([0, 20, 0]);
});

const floods = {
  "small messages": { unit: frame(binary, 10), answerBytes: 12 },
  "empty messages": { unit: frame(binary, 0), answerBytes: 2 },
  pings: { unit: frame(ping, 0), answerBytes: 2 },
};

test.each(Object.entries(floods))(
  "a flood of %s from a client that reads nothing is not taken in",
  async (_name, { unit, answerBytes }) => {
    const attacked = await attackedServer(stage, transport);
    const { bystander, port, ask } = attacked;
    const before = await ask("memory");
    const guest = await clientAt(port);
    guest.pause();
    const piece = Buffer.concat(Array.from({ length: Math.ceil(MiB / unit.byteLength) }, () => unit));
    const sent = await flood(guest, piece, attacked);
    // The kernel's buffers in both directions, and half of the queue's limit.
    expect(sent).toBeLessThan(64 * MiB);
    expect((await ask("memory")) - before).toBeLessThan(4 * limits.connectionQueueBytesMax);
    expect(await bystander.echo("after")).toBe("after");
    // When the client reads, it gets its answers and can continue.
    const expected = (sent / unit.byteLength) * answerBytes;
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

const MiB = 1024 * 1024;
