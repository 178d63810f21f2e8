import { once } from "node:events";
import type { AddressInfo, Socket } from "node:net";
import * as fc from "fast-check";
import { describe, expect, onTestFinished, test } from "vitest";
import { WebSocket, WebSocketServer } from "ws";
import type { Transport } from "../../runtime/transport/transport.ts";
import { UnfinishedFrame } from "../../runtime/transport/unfinished-frames.ts";
import { webSocketServer } from "../../runtime/transport/websocket/server.ts";
import { boundUnfinishedMessages } from "../../runtime/transport/websocket/unfinished-messages.ts";
import { zmtp } from "../../runtime/transport/zmtp/index.ts";
import { portIn } from "../support/interop.ts";
import { until } from "../support/until.ts";
import { useLimits } from "../support/use-limits.ts";
import { connectAsClient } from "../support/zmtp.ts";

const REASON = "the unfinished frames of all connections exceed 50000 bytes";

test("the oldest frames are closed, and only as many as the limit needs", async () => {
  useLimits({ unfinishedFramesBytesMax: 50_000 });
  const step = fc.record({ index: fc.nat(5), bytes: fc.oneof(fc.nat(5_000), fc.nat(60_000)) });
  const property = fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
    const closed: number[] = [];
    const frames = Array.from({ length: 6 }, (_, index) => new UnfinishedFrame(() => closed.push(index)));
    const held = new Map<number, number>();
    try {
      for (const { index, bytes } of steps) {
        frames[index]?.hold(bytes);
        if (bytes > 4_096) held.set(index, bytes);
        else held.delete(index);
        const expected: number[] = [];
        for (const oldest of held.keys()) {
          if (held.size === 1 || held.values().reduce((sum, each) => sum + each) <= 50_000) break;
          held.delete(oldest);
          expected.push(oldest);
        }
        expect(closed.splice(0)).toEqual(expected);
      }
    } finally {
      for (const frame of frames) frame.release();
    }
  });
  await fc.assert(property);
});

async function listen(transport: Transport, address: string) {
  const seen = { frames: [] as Uint8Array[], reasons: [] as string[], lostCount: 0 };
  const listener = await transport.listen(address, {
    connected() {},
    received: (_, frame) => seen.frames.push(frame),
    broke: (_, reason) => seen.reasons.push(reason),
    lost: () => (seen.lostCount += 1),
    failed() {},
  });
  onTestFinished(() => listener.close());
  return { seen, address: listener.address };
}

async function openWebSocket(address: string): Promise<WebSocket> {
  const socket = new WebSocket(address, "hawser.1");
  onTestFinished(() => socket.terminate());
  await once(socket, "open");
  return socket;
}

/** The server has read all earlier bytes when it answers. */
function pinged(socket: WebSocket): Promise<unknown> {
  socket.ping();
  return once(socket, "pong");
}

describe("beyond the limit for all connections, the oldest unfinished frame is closed and the others arrive", () => {
  test("over WebSocket", async () => {
    useLimits({ unfinishedFramesBytesMax: 50_000 });
    const { seen, address } = await listen(webSocketServer(), "ws://127.0.0.1:0");
    const [oldest, older, newest] = [
      await openWebSocket(address),
      await openWebSocket(address),
      await openWebSocket(address),
    ];
    const closed = once(oldest, "close");
    for (const socket of [oldest, older, newest]) {
      socket.send(Buffer.alloc(20_000), { fin: false });
      await pinged(socket);
    }
    expect((await closed).map(String)).toEqual(["1013", REASON]);
    for (const socket of [older, newest]) socket.send(Buffer.alloc(1));
    await until(() => seen.frames.length === 2);
    expect(seen.reasons).toEqual([REASON]);
  });

  test("over ZMTP", async () => {
    useLimits({ unfinishedFramesBytesMax: 50_000 });
    const { seen, address } = await listen(zmtp, "tcp://127.0.0.1:0");
    const frame = Buffer.concat([Buffer.of(2, 0, 0, 0, 0, 0, 0, 0x50, 0), Buffer.alloc(0x5000)]);
    const sockets: Socket[] = [];
    for (const count of [1, 2, 3]) {
      const socket = await connectAsClient(portIn(address));
      onTestFinished(() => void socket.destroy());
      sockets.push(socket);
      // A short frame in the same packet shows that the server has read it.
      socket.write(Buffer.concat([Buffer.of(0, 1, 7), frame.subarray(0, -1)]));
      await until(() => seen.frames.length === count);
    }
    await until(() => sockets[0]?.closed === true);
    for (const socket of sockets.slice(1)) socket.write(frame.subarray(-1));
    await until(() => seen.frames.length === 5);
    expect(seen.reasons).toEqual([REASON]);
  });
});

test("a connection that has ended, or has finished its message, no longer counts", async () => {
  useLimits({ unfinishedFramesBytesMax: 50_000 });
  const { seen, address } = await listen(webSocketServer(), "ws://127.0.0.1:0");
  const [stalled, busy, leaving] = [
    await openWebSocket(address),
    await openWebSocket(address),
    await openWebSocket(address),
  ];
  for (const socket of [stalled, leaving]) {
    socket.send(Buffer.alloc(20_000), { fin: false });
    await pinged(socket);
  }
  leaving.terminate();
  await until(() => seen.lostCount === 1);
  for (let count = 0; count < 5; count++) {
    busy.send(Buffer.alloc(20_000), { fin: false });
    await pinged(busy);
    busy.send(Buffer.alloc(1));
  }
  await pinged(stalled);
  expect(seen.reasons).toEqual([]);
});

test("a message in fragments of one byte is held in few chunks, and arrives intact", async () => {
  const message = Buffer.from(Array.from({ length: 10_000 }, (_, index) => index % 251));
  const server = new WebSocketServer({ host: "127.0.0.1", port: 0 });
  onTestFinished(() => server.close());
  await once(server, "listening");
  const connected = once(server, "connection");
  const socket = await openWebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const [accepted, request] = await connected;
  boundUnfinishedMessages(accepted, request.socket);
  for (const byte of message) socket.send(Buffer.of(byte), { fin: false });
  await pinged(socket);
  expect(accepted._receiver._fragments.length).toBeLessThan(20);
  socket.send(Buffer.alloc(0));
  expect((await once(accepted, "message"))[0]).toEqual(message);
});
