import { type Socket, connect as tcpConnect } from "node:net";
import { performance } from "node:perf_hooks";
import { setTimeout as delay, setImmediate as nextTurn } from "node:timers/promises";
import { afterEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { createZeromqTransport, zeromq } from "../../runtime/transport/zeromq/index.ts";
import { awaitReaper, closeSocket, openWithDoorbell } from "../../runtime/transport/zeromq/opening.ts";
import { loadZeromq, type ZeromqSocketOptions } from "../../runtime/transport/zeromq/package.ts";
import { freePort } from "../support/child-server.ts";
import { portIn, Stage } from "../support/interop.ts";
import { connectAsClient, frame, greeting, ping, pingWithoutLifetime } from "../support/zmtp.ts";

/** Tests that need real sockets: invalid input, and the cost of waiting. */
const stage = new Stage();
afterEach(() => stage.clear());

test("a client may call before the server is there", async () => {
  const address = `tcp://127.0.0.1:${await freePort()}`;
  const client = stage.connect(zeromq, address);
  const answer = client.echo("early");
  await stage.listen(zeromq, { address, echoes: true });
  expect(await answer).toBe("early");
  expect(client.lost.count).toBe(0);
});

test.runIf(process.platform === "linux")("a socket finds its own doorbell while others are being closed", async () => {
  const sockets = loadZeromq();
  const open = () => sockets.open("Client", {} as ZeromqSocketOptions);
  for (let round = 0; round < 400; round++) {
    const opening = [];
    for (let count = 0; count < 20; count++) {
      for (const other of [open(), open()]) closeSocket(other);
      opening.push(openWithDoorbell(open));
      // The next sockets are closed while this one waits for the reaper.
      await nextTurn();
    }
    const kept = await Promise.all(opening);
    // The reaper has closed its own descriptors then, so ringing one of them would throw.
    await awaitReaper();
    const bells = kept.flatMap(({ doorbell }) => doorbell ?? []);
    expect(bells.length).toBeGreaterThan(0);
    for (const bell of bells) expect(() => bell.silence()).not.toThrow();
    for (const { made } of kept) closeSocket(made);
  }
});

test("the reaper has taken all closed sockets when the wait for it ends", async () => {
  const sockets = loadZeromq();
  for (let round = 0; round < 200; round++) {
    const router = sockets.openRouter();
    router.bindSync("inproc://again");
    router.close();
    await awaitReaper();
  }
  const last = sockets.openRouter();
  expect(() => last.bindSync("inproc://again")).not.toThrow();
  last.close();
});

test("100 clients that change their server together leave the event loop running", async () => {
  const follower = await stage.listen(zeromq, { echoes: true });
  const leader = await stage.listen(zeromq, { echoes: true });
  const clients = Array.from({ length: 100 }, () => stage.connect(zeromq, follower.listener.address));
  await Promise.all(clients.map((client) => client.echo("who leads?")));
  onTestFinished(() => void vi.restoreAllMocks());
  const blockingWait = vi.spyOn(Atomics, "wait");
  const sockets = loadZeromq();
  const { open } = sockets;
  const turns = new Set<number>();
  let turn = 0;
  let ticker = setImmediate(function tick() {
    turn += 1;
    ticker = setImmediate(tick);
  });
  onTestFinished(() => clearImmediate(ticker));
  vi.spyOn(sockets, "open").mockImplementation((kind, options) => {
    turns.add(turn);
    return open(kind, options);
  });
  const answers = clients.map((client) => {
    void client.connection.close();
    return stage.connect(zeromq, leader.listener.address).echo("hello");
  });
  expect(await Promise.all(answers)).toEqual(clients.map(() => "hello"));
  expect(blockingWait).not.toHaveBeenCalled();
  expect(turns.size).toBeGreaterThan(4);
});

test("a connection that is closed while it waits for its socket leaves no socket open", async () => {
  const server = await stage.listen(zeromq);
  const open = vi.spyOn(loadZeromq(), "open");
  onTestFinished(() => open.mockRestore());
  await stage.connect(zeromq, server.listener.address).connection.close();
  expect(new Set(open.mock.results.map(({ value }) => value.closed))).toEqual(new Set([true]));
});

test("a socket that cannot be opened fails alone", async () => {
  const failing = openWithDoorbell(() => {
    throw new Error("Too many open files");
  });
  const next = openWithDoorbell(() => loadZeromq().open("Client", {} as ZeromqSocketOptions));
  await expect(failing).rejects.toThrow("Too many open files");
  closeSocket((await next).made);
});

describe("guests that are no peers", () => {
  const badPeers: Readonly<Record<string, Buffer>> = {
    "says nothing": Buffer.alloc(0),
    "sends random bytes": Buffer.from(Array.from({ length: 5_000 }, (_, index) => (index * 7_919 + 13) & 0xff)),
    "sends an HTTP request": Buffer.from("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n"),
    "sends half a greeting": greeting.subarray(0, 32),
    "sends a greeting and no more": greeting,
    "sends a greeting and then rubbish": Buffer.concat([greeting, Buffer.alloc(5_000, 0xa5)]),
  };
  const clients: Readonly<Record<string, Buffer>> = {
    "announces 2^63 bytes": Buffer.from([2, 0x80, 0, 0, 0, 0, 0, 0, 0]),
    "announces a byte too many": Buffer.from([2, 0, 0, 0, 0, 0, 0x14, 0, 1]),
    "sends half a frame": frame(100).subarray(0, 50),
    "sends a frame in two parts": Buffer.from([1, 1, 0, 0, 1, 0]),
    "sends an unknown command": Buffer.from("\x04\x05\x04WHAT", "latin1"),
    "sends rubbish": Buffer.alloc(5_000, 0xa5),
    "pings with a lifetime and then floods": Buffer.concat([
      ping,
      ...Array.from({ length: 400 }, () => frame(255)),
      ping,
    ]),
  };

  test.each(Object.entries(badPeers))("an unknown peer that %s", async (_name, bytes) => {
    await visit(bytes, async (port) => {
      const guest = tcpConnect(port, "127.0.0.1");
      // The server may close the connection.
      guest.on("error", () => {});
      return guest;
    });
  });

  test.each(Object.entries(clients))("a client that %s", async (_name, bytes) => {
    await visit(bytes, connectAsClient);
  });

  async function visit(bytes: Buffer, arrive: (port: number) => Promise<Socket>): Promise<void> {
    const server = await stage.listen(zeromq, { echoes: true });
    const bystander = stage.connect(zeromq, server.listener.address);
    expect(await bystander.echo("before")).toBe("before");
    const visits = Array.from({ length: 20 }, async () => {
      const guest = await arrive(portIn(server.listener.address));
      const ended = new Promise((resolve) => guest.on("close", resolve));
      guest.resume();
      await new Promise((resolve) => guest.write(bytes, resolve));
      expect(await bystander.echo("during")).toBe("during");
      guest.destroy();
      await ended;
    });
    await Promise.all(visits);
    expect(await bystander.echo("after")).toBe("after");
    expect([bystander.lost.count, server.failed.count]).toEqual([0, 0]);
  }

  test.each(["doorbell", "polling"] as const)(
    "a frame in two parts while nothing else waits, by %s",
    async (waiting) => {
      const server = await stage.listen(createZeromqTransport({ waiting }), { echoes: true });
      const bystander = stage.connect(zeromq, server.listener.address);
      expect(await bystander.echo("before")).toBe("before");
      const guest = await connectAsClient(portIn(server.listener.address));
      stage.defer(async () => guest.destroy());
      for (let round = 0; round < 20; round++) {
        // The PONG shows that the server has received the frame. It handles the frame some turns later.
        const pong = new Promise((resolve) => guest.once("data", resolve));
        guest.write(Buffer.concat([Buffer.from([1, 1, 0, 0, 1, 0]), pingWithoutLifetime]));
        await pong;
        for (let turn = 0; turn < 5; turn++) await nextTurn();
      }
      expect(await bystander.echo("after")).toBe("after");
      expect([bystander.lost.count, server.failed.count]).toEqual([0, 0]);
    },
  );

  test("a flood from a peer that hangs up does not end the process", async () => {
    const server = await stage.listen(zeromq, { echoes: true });
    const bystander = stage.connect(zeromq, server.listener.address);
    expect(await bystander.echo("before")).toBe("before");
    const flooders = Array.from({ length: 3 }, () =>
      stage.start("transport/flood.child.ts", String(portIn(server.listener.address))),
    );
    await Promise.all(flooders.map((flooder) => flooder.said("ready")));
    for (const flooder of flooders) flooder.tell("go");
    await nextTurn();
    // Blocks the event loop until the flood has arrived and the peers are gone.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1_000);
    await Promise.all(flooders.map((flooder) => flooder.ended()));
    for (const _ of flooders) await server.lost.next();
    expect(await bystander.echo("after")).toBe("after");
  });

  test("a peer cannot counterfeit the end of its connection", async () => {
    const server = await stage.listen(zeromq);
    const client = stage.connect(zeromq, server.listener.address);
    client.connection.send(Buffer.from("7a726166740107", "hex"));
    client.connection.send(Buffer.concat([Buffer.from("7a726166740107", "hex"), Buffer.alloc(16)]));
    await server.received.next();
    const { routingId } = await server.received.next();
    expect(server.lost.count).toBe(0);
    await client.connection.close();
    expect(await server.lost.next()).toBe(routingId);
  });
});

describe("what it costs", () => {
  test("the package is loaded when it is used, and its warning is the only one withheld", async () => {
    const child = stage.start("transport/lazy.child.ts");
    await child.ended();
    expect(child.lines).toEqual(["imported 0", "used true", "warning our own warning"]);
  });

  test("a program ends by itself once everything is closed", async () => {
    const child = stage.start("transport/closing.child.ts");
    expect(await child.ended()).toEqual({ code: 0, signal: null });
    expect([child.lines, child.errors]).toEqual([["all closed"], ""]);
  });

  // A socket that polls a doorbell without success would spin, with a hundred thousand turns a second.
  test.each(["doorbell", "polling"] as const)("waiting by %s costs next to nothing", async (waiting) => {
    const transport = createZeromqTransport({ waiting });
    const server = await stage.listen(transport, { echoes: true });
    const clients = Array.from({ length: 5 }, () => stage.connect(transport, server.listener.address));
    await Promise.all(clients.map((client) => client.echo("here")));
    // Waits for the last signals of the traffic.
    await delay(100);
    const turns = performance.nodeTiming.uvMetricsInfo.loopCount;
    const cpu = process.cpuUsage();
    await delay(2_000);
    const { user, system } = process.cpuUsage(cpu);
    expect(performance.nodeTiming.uvMetricsInfo.loopCount - turns).toBeLessThan(4_000);
    expect((user + system) / 2_000_000).toBeLessThan(0.2);
    await Promise.all(clients.map((client) => client.echo("still here")));
  });

  test("20,000 round trips at odd moments never stall", async () => {
    const server = await stage.listen(zeromq, { echoes: true });
    const clients = Array.from({ length: 4 }, () => stage.connect(zeromq, server.listener.address));
    let state = 1;
    const chance = (): number => {
      state = (state * 48_271) % 2_147_483_647;
      return state / 2_147_483_647;
    };
    const trips = clients.map(async (client, name) => {
      for (let trip = 0; trip < 5_000; trip++) {
        const pause = chance();
        if (pause < 0.05) await delay(pause * 40);
        else if (pause < 0.5) await nextTurn();
        expect(await client.echo(`${name}:${trip}`)).toBe(`${name}:${trip}`);
      }
    });
    await Promise.all(trips);
  });
});
