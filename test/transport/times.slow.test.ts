import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { WebSocket, WebSocketServer } from "ws";
import { inNextTurn } from "../../runtime/shared/shell/next-turn.ts";
import type { RoutingId, Transport } from "../../runtime/transport/transport.ts";
import { webSocket } from "../../runtime/transport/websocket/client.ts";
import { webSocketServer } from "../../runtime/transport/websocket/server.ts";
import { createZmtpTransport, zmtp } from "../../runtime/transport/zmtp/index.ts";
import { mechanisms, portIn, Stage } from "../support/interop.ts";
import { connectAsClient } from "../support/zmtp.ts";

/** Tests pings, cuts and slow links with the default limits, over real sockets and with a fake clock. */
const stage = new Stage();
beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] }));
afterEach(async () => {
  const cleared = stage.clear();
  await pass(2_000);
  await cleared;
  vi.useRealTimers();
});

const stepMs = 250;

/** Lets time pass in steps. After each, everything that was sent over loopback is read. */
async function pass(durationMs: number, step: () => void = () => {}): Promise<void> {
  for (let passedMs = 0; passedMs < durationMs; passedMs += stepMs) {
    vi.advanceTimersByTime(stepMs);
    step();
    for (let turn = 0; turn < 8; turn++) await new Promise<void>((resolve) => inNextTurn(resolve));
  }
}

/** Connects a client that says nothing, but may answer pings. Resolves with the list of their times. */
type Idler = (address: string, answers: boolean) => Promise<number[]>;

const zmtpIdler: Idler = async (address, answers) => {
  const socket = await connectAsClient(portIn(address));
  stage.defer(async () => socket.destroy());
  const pings: number[] = [];
  socket.on("data", (bytes) => {
    if (!bytes.includes("PING")) return;
    pings.push(performance.now());
    if (answers) socket.write("\x04\x05\x04PONG");
  });
  return pings;
};

const webSocketIdler: Idler = async (address, answers) => {
  const socket = new WebSocket(address, "hawser.1", { autoPong: answers });
  stage.defer(async () => socket.terminate());
  const pings: number[] = [];
  socket.on("ping", () => pings.push(performance.now()));
  await once(socket, "open");
  return pings;
};

describe.each([
  { name: "zmtp", transport: zmtp, address: "tcp://127.0.0.1:0", idler: zmtpIdler },
  { name: "websocket", transport: webSocketServer(), address: "ws://127.0.0.1:0", idler: webSocketIdler },
])("over $name", ({ transport, address, idler }) => {
  async function crowd(count: number, answers: boolean) {
    const server = await stage.listen(transport, { address });
    // The clients' times must not depend on when the listener began.
    await pass(7_250);
    const pings: number[][] = [];
    while (pings.length < count) {
      const group = Array.from({ length: Math.min(100, count - pings.length) }, () =>
        idler(server.listener.address, answers),
      );
      pings.push(...(await Promise.all(group)));
    }
    for (const _ of pings) await server.connected.next();
    return { server, pings, begunAt: performance.now() };
  }

  test.each([1, 3, 31, 1_000])("%d silent clients get a ping after 30 s, and are cut after 60 s", async (count) => {
    const { server, pings } = await crowd(count, false);
    await pass(29_750);
    expect(pings.flat()).toEqual([]);
    await pass(1_750);
    expect(pings.filter(({ length }) => length !== 1)).toEqual([]);
    await pass(28_250);
    expect(server.lost.count).toBe(0);
    await pass(2_750);
    expect(server.lost.count).toBe(count);
  });

  test.each([1, 3, 31, 1_000])("%d idle clients get a ping every 30 s, and stay", async (count) => {
    const { server, pings, begunAt } = await crowd(count, true);
    await pass(100_000);
    const gaps = pings.flatMap((times) => times.map((time, index) => time - (times[index - 1] ?? begunAt)));
    expect(gaps).toHaveLength(3 * count);
    expect(gaps.filter((gapMs) => gapMs < 30_000 || gapMs > 31_750)).toEqual([]);
    expect(server.lost.count).toBe(0);
  });

  test("a server that stood still for minutes asks before it cuts", async () => {
    const { server, pings } = await crowd(3, true);
    vi.advanceTimersByTime(300_000);
    await pass(40_000);
    expect([pings.flat().length, server.lost.count]).toEqual([6, 0]);
  });
});

/** Offers only what clients offered before there were pieces. */
class WholeFramesSocket extends WebSocket {
  constructor(address: string | URL, protocols: string[]) {
    super(address, protocols.slice(0, 1));
  }
}

const links = [
  ...mechanisms.map(([name, { client, server }]) => ({
    name: `zmtp with ${name}`,
    client: createZmtpTransport(client),
    server: createZmtpTransport(server),
    address: "tcp://127.0.0.1:0",
    tells: true,
  })),
  { name: "websocket", client: webSocket(), server: webSocketServer(), address: "ws://127.0.0.1:0", tells: true },
  {
    name: "websocket without pieces",
    client: webSocket({ WebSocket: WholeFramesSocket }),
    server: webSocketServer(),
    address: "ws://127.0.0.1:0",
    tells: false,
  },
];
const long = Buffer.alloc(1_000_000, "a frame of one megabyte");

describe.each(links)("at 80 kbit/s over $name", ({ client, server, address, tells }) => {
  test("a frame that needs 100 s reaches the client, and the server knows when", async () => {
    const { listener, routingId, atClient, carry } = await slowPair(client, server, address);
    listener.send(routingId, long);
    await pass(98_000, carry);
    expect([atClient.frames.length, listener.isSending?.(routingId)]).toEqual([0, true]);
    await pass(4_000, carry);
    expect(atClient.frames.map((frame) => long.equals(frame))).toEqual([true]);
    expect([atClient.lost, listener.isSending?.(routingId)]).toEqual([[], false]);
    if (tells) expect(longestGapMs(atClient.signs)).toBeLessThanOrEqual(2_000);
  });

  test("a frame that needs 100 s reaches the server, and both ends see its progress", async () => {
    const { connection, atClient, atServer, carry } = await slowPair(client, server, address);
    connection.send(long);
    await pass(102_000, carry);
    expect(atServer.frames.map((frame) => long.equals(frame))).toEqual([true]);
    expect([atClient.lost, atServer.lost]).toEqual([[], []]);
    expect(longestGapMs(atServer.signs)).toBeLessThanOrEqual(1_000);
    if (tells) expect(longestGapMs([...atClient.signs, atServer.signs.at(-1) ?? 0])).toBeLessThanOrEqual(1_500);
  });

  test("closing takes a second at most, although nothing arrives", async () => {
    const { listener, routingId, connection } = await slowPair(client, server, address);
    listener.send(routingId, long);
    connection.send(long);
    const closed: string[] = [];
    void connection.close().then(() => closed.push("client"));
    void listener.close().then(() => closed.push("server"));
    await pass(1_250);
    expect(closed.sort()).toEqual(["client", "server"]);
  });

  test("a link that stops within a frame is cut, and shows no progress", async () => {
    const { listener, routingId, atClient, atServer, carry } = await slowPair(client, server, address);
    listener.send(routingId, long);
    await pass(20_000, carry);
    const { length } = atClient.signs;
    await pass(63_000);
    expect([atClient.signs.length, atServer.lost.length]).toEqual([length, 1]);
  });
});

test("a WebSocket client that is not read from, because it reads slowly itself, is not silent", async () => {
  const server = await stage.listen(webSocketServer(), { address: "ws://127.0.0.1:0" });
  const socket = new WebSocket(server.listener.address, "hawser.1");
  stage.defer(async () => socket.terminate());
  const [{ socket: tcp }] = (await once(socket, "upgrade")) as [{ socket: Socket }];
  const { routingId } = await server.connected.next();
  socket.pause();
  const send = () => server.listener.send(routingId, long);
  for (let count = 0; count < 15; count++) send();
  await pass(90_000, () => {
    tcp.read(Math.min(tcp.readableLength, 25_000));
    // The kernel's buffers grow by chance, and can take everything.
    if (server.listener.load?.().throttled === 0) for (let count = 0; count < 15; count++) send();
  });
  expect([server.listener.load?.().throttled, server.lost.count]).toEqual([1, 0]);
  await pass(63_000);
  expect(server.lost.count).toBe(1);
});

test("frames about as long as a piece arrive whole, also from a server that knows no pieces", async () => {
  const older = new WebSocketServer({ host: "127.0.0.1", port: 0, handleProtocols: () => "hawser.1" });
  older.on("connection", (socket) => socket.on("message", (frame) => socket.send(frame)));
  await once(older, "listening");
  stage.defer(async () => older.close());
  const { listener } = await stage.listen(webSocketServer(), { address: "ws://127.0.0.1:0", echoes: true });
  for (const address of [listener.address, `ws://127.0.0.1:${(older.address() as AddressInfo).port}`]) {
    for (const transport of [webSocket(), webSocket({ WebSocket: WholeFramesSocket })]) {
      const client = stage.connect(transport, address);
      for (const length of [16_383, 16_384, 0, 16_385, 32_768, 131_072, 131_073, 262_144, 1]) {
        const text = long.toString("latin1", 0, length);
        expect((await client.echo(text)) === text, `${length} bytes`).toBe(true);
      }
    }
  }
});

/** What one end has seen. `signs`: the times of its start, of progress and of frames. */
class Seen {
  readonly frames: Uint8Array[] = [];
  readonly signs: number[] = [performance.now()];
  readonly lost: unknown[] = [];
  readonly progressed = (): void => void this.signs.push(performance.now());
  readonly received = (frame: Uint8Array): void => {
    this.frames.push(frame);
    this.progressed();
  };
}

function longestGapMs(times: readonly number[]): number {
  return Math.max(...times.map((time, index) => time - (times[index - 1] ?? time)));
}

/** Connects a client over a link that takes all bytes at once, as a proxy does, and passes some on with each `carry`. */
async function slowPair(client: Transport, server: Transport, address: string) {
  const [atClient, atServer] = [new Seen(), new Seen()];
  let routingId: RoutingId = 0;
  const listener = await server.listen(address, {
    connected(id) {
      routingId = id;
    },
    received: (_id, frame) => atServer.received(frame),
    progressed: atServer.progressed,
    lost: (id) => atServer.lost.push(id),
    failed: (error) => atServer.lost.push(error),
  });
  const directions: { readonly to: Socket; held: Buffer }[] = [];
  const link = createServer({ noDelay: true, allowHalfOpen: true }, (near) => {
    const far = connect({ port: portIn(listener.address), host: "127.0.0.1", noDelay: true, allowHalfOpen: true });
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      const direction = { to, held: Buffer.alloc(0) };
      directions.push(direction);
      from.on("data", (bytes: Buffer) => {
        direction.held = Buffer.concat([direction.held, bytes]);
      });
      from.on("error", () => {});
      stage.defer(async () => from.destroy());
    }
  });
  await once(link.listen(0, "127.0.0.1"), "listening");
  const carry = (): void => {
    for (const direction of directions) {
      if (direction.held.length > 0) direction.to.write(direction.held.subarray(0, 10 * stepMs));
      direction.held = direction.held.subarray(10 * stepMs);
    }
  };
  const connection = client.connect(address.replace(/0$/, String((link.address() as AddressInfo).port)), {
    received: atClient.received,
    progressed: atClient.progressed,
    lost: (reason) => atClient.lost.push(reason),
  });
  stage.defer(() => Promise.all([connection.close(), listener.close(), link.close()]));
  await pass(3_000, carry);
  for (const seen of [atClient, atServer]) seen.signs.splice(0, 1, performance.now());
  return { listener, routingId, connection, atClient, atServer, carry };
}
