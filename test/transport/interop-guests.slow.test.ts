import { once } from "node:events";
import { readFileSync } from "node:fs";
import { request } from "node:http";
import { connect, type Socket } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { connect as connectTls } from "node:tls";
import { afterEach, describe, expect, test } from "vitest";
import type { Child } from "../support/child-process.ts";
import type { ClientEnd } from "../support/ends.ts";
import { createTransport, portIn, Stage } from "../support/interop.ts";
import { seededRandom } from "../support/seeded-random.ts";
import { greeting } from "../support/zmtp.ts";

/**
 * Tests connections that do not speak the protocol and stay open. A server closes them, and meanwhile serves both kinds
 * of clients.
 */
const stage = new Stage();
afterEach(() => stage.clear());

/** Set by an option. `zeromq` always uses `limits.handshakeTimeoutMs`. */
const handshakeTimeoutMs = 4_000;
/** libzmq has a limit of its own, 30 s, which must not be what closes the guests. `zmtp` has no other limit. */
const shownOutWithinMs = { zeromq: 20_000, zmtp: 120_000 };
/**
 * Longer than a busy machine needs to accept 5,000 connections, so that the first one does not time out before the last
 * has come. libzmq accepts on a thread of its own, and Node only one connection in each turn of its event loop.
 */
const crowdTimeoutsMs = { zeromq: 12_000, zmtp: 45_000 };

const random = seededRandom(7);
const badPeers: Readonly<Record<string, (port: number) => Socket>> = {
  "random bytes": (port) => saying(port, Buffer.from(Array.from({ length: 5_000 }, () => random() * 256))),
  "half a greeting": (port) => saying(port, greeting.subarray(0, 32)),
  "a greeting and no more": (port) => saying(port, greeting),
  "a TLS hello": (port) => connectTls({ port, host: "127.0.0.1" }),
  "an HTTP request": (port) => {
    const socket = connect(port, "127.0.0.1");
    const asking = request({ port, createConnection: () => socket });
    asking.on("error", () => {}).end();
    return socket;
  },
};
const peersOfEachKind = 50;
const silentGuests = 5_000;
const silentGuestsAtOnce = 500;
const silentGuestBytesMax = 64 * 1024;

describe.each(["zmtp", "zeromq"] as const)("a %s server", (name) => {
  test("unknown peers are disconnected, and clients are served meanwhile", async () => {
    const { child, port, neighbours, before } = await populated();
    const guests = Object.entries(badPeers).flatMap(([what, arrive]) =>
      Array.from({ length: peersOfEachKind }, () => ({ what, socket: watched(arrive(port)) })),
    );
    const staying = (): readonly string[] => [
      ...new Set(guests.filter(({ socket }) => !socket.closed).map(({ what }) => what)),
    ];
    await expect.poll(staying, { timeout: shownOutWithinMs[name] }).toEqual([]);
    for (const { socket } of guests) socket.destroy();
    await expect.poll(async () => (await measure(child)).descriptors).toBeLessThanOrEqual(before.descriptors);
    await served(neighbours);
  });

  test("5,000 guests that say nothing cost little and are shown out, and clients are served meanwhile", async ({
    skip,
  }) => {
    const room = descriptorsMax();
    // On a user's machine the limit may be too low, and the test is skipped. On CI it must be high enough.
    if (room < silentGuests + 1_000 && process.env["CI"] === undefined) skip(`a process may have ${room} descriptors`);
    const crowdTimeoutMs = crowdTimeoutsMs[name];
    const { child, port, neighbours, before } = await populated(crowdTimeoutMs);
    const guests: Socket[] = [];
    while (guests.length < silentGuests) {
      const arriving = Array.from({ length: silentGuestsAtOnce }, () => watched(connect(port, "127.0.0.1")));
      await Promise.all(arriving.map((guest) => once(guest, "connect")));
      guests.push(...arriving);
    }
    // Measures rarely, because measuring takes time of the server.
    await expect
      .poll(async () => (await measure(child)).descriptors, { timeout: crowdTimeoutMs, interval: 1_000 })
      .toBe(before.descriptors + silentGuests);
    const during = await measure(child);
    expect((during.resident - before.resident) / silentGuests).toBeLessThan(silentGuestBytesMax);
    expect(guests.filter(({ closed }) => closed)).toEqual([]);
    const staying = () => guests.filter(({ closed }) => !closed).length;
    await expect.poll(staying, { timeout: shownOutWithinMs[name] }).toBe(0);
    await expect.poll(async () => (await measure(child)).descriptors).toBeLessThanOrEqual(before.descriptors);
    await served(neighbours);
  });

  /** A server, and two clients that send all the time. */
  async function populated(timeoutMs = handshakeTimeoutMs): Promise<Populated> {
    const child = stage.start("transport/interop-server.child.ts", name, String(timeoutMs));
    const address = (await child.said("listens ")).slice("listens ".length);
    const ends = ["zmtp", "zeromq"].map((clientName) => stage.connect(createTransport(clientName), address));
    for (const end of ends) expect(await end.echo("before")).toBe("before");
    const before = await measure(child);
    return { child, port: portIn(address), neighbours: ends.map((end) => new Neighbour(end)), before };
  }
});

interface Populated {
  readonly child: Child;
  readonly port: number;
  readonly neighbours: readonly Neighbour[];
  /** The server's resources with only these two clients. */
  readonly before: Measured;
}

interface Measured {
  readonly descriptors: number;
  readonly resident: number;
}

/** A client that sends continuously beside everything else. */
class Neighbour {
  readonly end: ClientEnd;
  echoes = 0;
  #isOver = false;
  readonly #talk: Promise<void>;

  constructor(end: ClientEnd) {
    this.end = end;
    this.#talk = this.#talkOn();
    // After a failed test the server is killed at the same time, so the last echo may never come.
    stage.defer(async () => {
      this.#isOver = true;
    });
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    // A lost client never gets its answer.
    if (this.end.lost.count === 0) await this.#talk;
  }

  async #talkOn(): Promise<void> {
    while (!this.#isOver) {
      const text = String(this.echoes);
      if ((await this.end.echo(text)) !== text) throw new Error("an answer was somebody else's");
      this.echoes += 1;
      // Leaves processor time for the other connections.
      await delay(5);
    }
  }
}

async function served(neighbours: readonly Neighbour[]): Promise<void> {
  for (const neighbour of neighbours) {
    expect(neighbour.end.lost.count).toBe(0);
    await neighbour.stop();
    expect(neighbour.echoes).toBeGreaterThan(100);
  }
}

/** Opens a connection that sends these bytes and then only listens. */
function saying(port: number, bytes: Buffer): Socket {
  const socket = connect(port, "127.0.0.1");
  socket.write(bytes);
  return socket;
}

/** Records what happens to a connection that only listens. */
function watched(guest: Socket): Socket {
  stage.defer(async () => guest.destroy());
  // The server may close the connection in any way.
  guest.on("error", () => {});
  return guest.resume();
}

let questions = 0;

async function measure(child: Child): Promise<Measured> {
  questions += 1;
  child.tell(`question-${questions}`);
  const prefix = `question-${questions} `;
  return JSON.parse((await child.said(prefix)).slice(prefix.length));
}

/** Limit on the descriptors of our processes. Node raises it as far as possible. */
function descriptorsMax(): number {
  const line = /^Max open files +\S+ +(\S+)/m.exec(readFileSync("/proc/self/limits", "utf8"));
  return line?.[1] === "unlimited" ? Number.POSITIVE_INFINITY : Number(line?.[1] ?? 0);
}
