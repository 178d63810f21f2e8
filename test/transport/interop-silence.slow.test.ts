import { once } from "node:events";
import { connect } from "node:net";
import { afterEach, describe, expect, test } from "vitest";
import { limits } from "../../runtime/limits.ts";
import type { RoutingId } from "../../runtime/transport/transport.ts";
import { nullMechanism } from "../../runtime/transport/zmtp/null-mechanism.ts";
import { Peer } from "../../runtime/transport/zmtp/peer.ts";
import { type ClientEnd, Happenings, type ServerEnd } from "../support/ends.ts";
import { createTransport, pairs, portIn, Stage } from "../support/interop.ts";
import { type Side, TcpProxy } from "../support/proxy.ts";
import { frame } from "../support/zmtp.ts";

/**
 * Tests connections whose other end has vanished, and idle ones. If at least one end uses `zmtp`, heartbeats
 * distinguish them. Between two `zeromq` ends only the kernel does, after minutes.
 */
const stage = new Stage();
afterEach(() => stage.clear());

const heartbeatIntervalMs = 100;
const heartbeats = 5;

describe.each(pairs.filter((pair) => pair.includes("zmtp")))(
  "a %s client and a %s server",
  (clientName, serverName) => {
    /** Heartbeats come from the other end, because `zeromq` sends none. */
    const answering = clientName === "zmtp" ? "server" : "client";

    test("an end that vanishes without a word is lost to the other, and nobody else is", async () => {
      const { server, relay, client, neighbour } = await relayed();
      relay.set("blackhole");
      if (clientName === "zmtp") expect(await client.lost.next()).toContain("silent");
      if (serverName === "zmtp") await server.lost.next();
      expect(await neighbour.echo("well?")).toBe("well?");
      expect(neighbour.lost.count).toBe(0);
    });

    test("an end that vanishes after a heartbeat is lost to both", async () => {
      const { server, relay, pongs, client, neighbour } = await relayed();
      await pongs.next();
      relay.set("blackhole");
      await Promise.all([client.lost.next(), server.lost.next()]);
      expect(await neighbour.echo("well?")).toBe("well?");
      expect([client.lost.count, server.lost.count, neighbour.lost.count]).toEqual([1, 1, 0]);
    });

    test("ends that say nothing for long stay connected", async () => {
      const { server, pongs, client, neighbour } = await relayed();
      await heartbeatsAnswered(pongs, client, heartbeats);
      expect(await client.echo("still here")).toBe("still here");
      expect([client.lost.count, server.lost.count, neighbour.lost.count]).toEqual([0, 0, 0]);
    });

    async function relayed(): Promise<Relayed> {
      const server = await stage.listen(createTransport(serverName, { heartbeatIntervalMs }), { echoes: true });
      const relay = await TcpProxy.start(portIn(server.listener.address));
      stage.defer(() => relay.close());
      const pongs = new Happenings<Side>();
      relay.passes = (bytes, from) => {
        if (from === answering && bytes.includes("\x04PONG", 0, "latin1")) pongs.add(from);
        return bytes;
      };
      const transport = createTransport(clientName, { heartbeatIntervalMs });
      const client = stage.connect(transport, relay.address);
      const neighbour = stage.connect(transport, server.listener.address);
      expect(await client.echo("hello")).toBe("hello");
      expect(await neighbour.echo("hello")).toBe("hello");
      return { server, relay, pongs, client, neighbour };
    }

    async function heartbeatsAnswered(pongs: Happenings<Side>, client: ClientEnd, count: number): Promise<void> {
      const lost = client.lost.next().then((reason) => `lost: ${reason}`);
      for (let heartbeat = 0; heartbeat < count; heartbeat++) {
        expect(await Promise.race([pongs.next(), lost])).toBe(answering);
      }
    }
  },
);

describe("a zeromq server", () => {
  // The server measures this time modulo 65,536 ms. Three of these intervals are slightly more than once or twice as
  // much.
  test.each([21_850, 43_700])("does not give up a client too early that beats every %d ms", async (intervalMs) => {
    const server = await stage.listen(createTransport("zeromq"));
    await beatAndVanish(server, intervalMs);
    const shortLived = await beatAndVanish(server, heartbeatIntervalMs);
    expect(await server.lost.next()).toBe(shortLived);
  });
});

/** Connects a client that sends one heartbeat with a simulated clock, and is silent from then on. */
async function beatAndVanish(server: ServerEnd, intervalMs: number): Promise<RoutingId> {
  const socket = connect(portIn(server.listener.address), "127.0.0.1");
  stage.defer(async () => socket.destroy());
  const happened: Happenings<"ready"> = new Happenings();
  const effects = { write: (bytes: Uint8Array) => socket.write(bytes), ready: () => happened.add("ready") };
  const settings = { frameBytesMax: limits.frameBytesMax, handshakeTimeoutMs: limits.handshakeTimeoutMs };
  const peer = new Peer(
    { ...settings, socketType: "CLIENT", mechanism: nullMechanism, heartbeatIntervalMs: intervalMs },
    effects,
    0,
  );
  socket.on("data", (bytes: Buffer) => {
    peer.receive(bytes);
    peer.next(0);
  });
  await happened.next();
  socket.write(frame("hello".length));
  const { routingId } = await server.received.next();
  const answered = once(socket, "data");
  peer.deadline(intervalMs);
  expect(String((await answered)[0])).toContain("PONG");
  return routingId;
}

interface Relayed {
  readonly server: ServerEnd;
  readonly relay: TcpProxy;
  /** Answers to heartbeats. */
  readonly pongs: Happenings<Side>;
  readonly client: ClientEnd;
  /** A client of the same server over another connection. */
  readonly neighbour: ClientEnd;
}
