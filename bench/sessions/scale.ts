import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { connect } from "hawser/client";
import { limits } from "hawser/server";
import { median } from "../measure.ts";
import { progress } from "../report.ts";
import type { KeepAliveMeasurements, ScaleMeasurements } from "../show/sessions.ts";
import { Peer } from "../transport/process.ts";
import type {
  CommandTimes,
  CrowdAnswers,
  CrowdRequest,
  MemoryMeasurements,
  ObserverAnswers,
  ObserverRequest,
  RequestToServer,
  ServerAnswers,
} from "./requests.ts";

/**
 * Measures one server in one process, with all clients except one in a second process, and that one in a third. `turnMs` is the
 * duration of one measurement of keep-alives.
 */
export async function measureScale(sessions: number, turnMs: number): Promise<ScaleMeasurements> {
  const directory = mkdtempSync(join(tmpdir(), "hawser-bench-"));
  const connected = Math.min(sessions, CONNECTIONS_MAX);
  try {
    let server = await startServerPeer(directory, 0);
    const { port } = server;
    const crowd = await Peer.start<CrowdRequest, CrowdAnswers>("../sessions/crowd.child.ts", port);
    progress(`${sessions} sessions are created, and ${connected} of them connected`);
    const growth = await measureGrowth(server, crowd, sessions, connected);
    const heapBytesPerSocket = await measureSocket(connected);
    const observer = await Peer.start<ObserverRequest, ObserverAnswers>("../sessions/observer.child.ts", port);
    progress("they do nothing but stay alive");
    const steady = await measureSteady({ server, crowd, observer }, connected, turnMs);
    progress("the server is killed and started again");
    const killedAt = Date.now();
    await server.stop();
    server = await startServerPeer(directory, port);
    const comeback = await measureReturn({ server, crowd, observer }, killedAt);
    progress("all sessions expire");
    await crowd.ask({ kind: "leave" });
    await server.stop();
    server = await startServerPeer(directory, port, EXPIRY_LEASE_MS);
    const expiry = await measureExpiry({ server, crowd, observer }, sessions);
    for (const peer of [observer, crowd, server]) await peer.stop();
    return { sessions, connected, ...growth, heapBytesPerSocket, ...steady, ...comeback, ...expiry };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

type ServerPeer = Peer<RequestToServer, ServerAnswers>;
type CrowdPeer = Peer<CrowdRequest, CrowdAnswers>;

interface Peers {
  readonly server: ServerPeer;
  readonly crowd: CrowdPeer;
  readonly observer: Peer<ObserverRequest, ObserverAnswers>;
}

function startServerPeer(directory: string, port: number, leaseMs: number = LONG_LEASE_MS): Promise<ServerPeer> {
  return Peer.start("../sessions/server.child.ts", directory, port, leaseMs);
}

async function measureGrowth(server: ServerPeer, crowd: CrowdPeer, sessions: number, connections: number) {
  // The first sessions and the first megabytes of the log cause one-time allocations, which must not count for later sessions.
  await fillWriteAheadFiles(server.port);
  await crowd.ask({ kind: "warmUp", sessions: FIRST_SESSIONS, connections: FIRST_CONNECTIONS });
  const empty = await server.ask({ kind: "memory" });
  const created = await crowd.ask({ kind: "create", sessions, connections: Math.min(64, sessions) });
  const detached = grownBy(empty, await server.ask({ kind: "memory" }), sessions);
  const before = await server.ask({ kind: "memory" });
  await crowd.ask({ kind: "connect", connections });
  await delay(SETTLE_MS);
  const attached = grownBy(before, await server.ask({ kind: "memory" }), connections);
  return {
    createdPerSecond: (sessions * 1_000) / created.elapsedMs,
    heapBytesPerDetached: detached.heapBytes,
    heapBytesPerConnected: detached.heapBytes + attached.heapBytes,
    residentBytesPerConnected: detached.residentBytes + attached.residentBytes,
  };
}

/** The heap that Node needs for an accepted socket. Each has carried a message in both directions, like that of a session. */
async function measureSocket(connections: number): Promise<number> {
  const server: ServerPeer = await Peer.start("../sessions/sockets.child.ts");
  const crowd: CrowdPeer = await Peer.start("../sessions/crowd.child.ts", server.port);
  const empty = await server.ask({ kind: "memory" });
  await crowd.ask({ kind: "connectBare", connections });
  await crowd.ask({ kind: "keepAlives", perSecond: MANY_KEEP_ALIVES });
  while ((await crowd.ask({ kind: "keepAlivesAnswered" })) < connections) await delay(100);
  await crowd.ask({ kind: "keepAlives", perSecond: 0 });
  const { heapBytes } = grownBy(empty, await server.ask({ kind: "memory" }), connections);
  for (const peer of [crowd, server]) await peer.stop();
  return heapBytes;
}

async function fillWriteAheadFiles(port: number): Promise<void> {
  const client = await connect({ members: { a: `tcp://127.0.0.1:${port}` } });
  const command = new Uint8Array(64 * 1_024);
  for (let sent = 0; sent < 2 * limits.aheadFileBytes; sent += command.length) await client.submit(command);
  await client.close();
}

function grownBy(before: MemoryMeasurements, after: MemoryMeasurements, count: number): MemoryMeasurements {
  return {
    heapBytes: (after.heapBytes - before.heapBytes) / count,
    residentBytes: (after.residentBytes - before.residentBytes) / count,
  };
}

/** Measures the server's work for keep-alives only: at the client's default rate, and with very many. */
async function measureSteady({ server, crowd, observer }: Peers, connected: number, turnMs: number) {
  const bareServer = await Peer.start("server.child.ts", "tcp");
  const bareCrowd: CrowdPeer = await Peer.start("../sessions/crowd.child.ts", bareServer.port);
  await bareCrowd.ask({ kind: "connectBare", connections: connected });
  const [own, bare] = [
    { server, crowd },
    { server: bareServer, crowd: bareCrowd },
  ];
  const idle = await costsInTurn(own, bare, connected / 30, turnMs);
  const many = await costsInTurn(own, bare, MANY_KEEP_ALIVES, turnMs);
  for (const peer of [bareCrowd, bareServer]) await peer.stop();
  const from = Date.now();
  await observer.ask({ kind: "begin" });
  await delay(TURNS * turnMs);
  return { idle, many, calmP99Ms: p99Of(await observer.ask({ kind: "end", from, until: Date.now() })) };
}

/** A server, and its clients that send keep-alives. */
interface Served {
  readonly server: { ask(request: { readonly kind: "cpu" }): Promise<number> };
  readonly crowd: CrowdPeer;
}

/**
 * Measures the cost of keep-alives on two servers in turn, so that other load on the machine affects both. Returns
 * medians.
 */
async function costsInTurn(
  own: Served,
  bare: Served,
  perSecond: number,
  turnMs: number,
): Promise<KeepAliveMeasurements> {
  const ownPercents: number[] = [];
  const barePercents: number[] = [];
  for (let turn = 0; turn < TURNS; turn++) {
    ownPercents.push(await cpuPercentOf(own, perSecond, turnMs));
    barePercents.push(await cpuPercentOf(bare, perSecond, turnMs));
  }
  return { cpuPercent: median(ownPercents), bareCpuPercent: median(barePercents) };
}

/** The share of a core that this rate takes. It is scaled from the keep-alives that were answered, which may be fewer. */
async function cpuPercentOf({ server, crowd }: Served, perSecond: number, turnMs: number): Promise<number> {
  await crowd.ask({ kind: "keepAlives", perSecond });
  await delay(turnMs / 4);
  const before = await crowd.ask({ kind: "keepAlivesAnswered" });
  const usedBeforeUs = await server.ask({ kind: "cpu" });
  await delay(turnMs);
  const usedUs = (await server.ask({ kind: "cpu" })) - usedBeforeUs;
  const answered = (await crowd.ask({ kind: "keepAlivesAnswered" })) - before;
  await crowd.ask({ kind: "keepAlives", perSecond: 0 });
  return ((usedUs / answered) * perSecond) / 10_000;
}

/** `killedAt` is the time at which the previous server and all connections ended. */
async function measureReturn({ crowd, observer }: Peers, killedAt: number) {
  const servingAt = Date.now();
  await observer.ask({ kind: "begin" });
  const { allAt, lost } = await crowd.ask({ kind: "awaitAll" });
  if (lost > 0) throw new Error(`the new server did not know ${lost} sessions`);
  const commands = await observer.ask({ kind: "end", from: servingAt, until: allAt });
  return { allBackAfterMs: allAt - killedAt, returnP99Ms: p99Of(commands) };
}

/** All leases began with the server, so all end together. */
async function measureExpiry({ server, observer }: Peers, sessions: number) {
  await observer.ask({ kind: "begin" });
  let expiry = await server.ask({ kind: "expiry" });
  for (; expiry.expired < sessions; expiry = await server.ask({ kind: "expiry" })) await delay(100);
  const { firstAt, lastAt } = expiry;
  const commands = await observer.ask({ kind: "end", from: firstAt, until: lastAt });
  return { expiryMs: lastAt - firstAt, expiryP99Ms: p99Of(commands) };
}

function p99Of({ commands, p99Ms }: CommandTimes): number | undefined {
  return commands === 0 ? undefined : p99Ms;
}

/** One address has enough ports for these, also while the connections to a killed server linger. */
const CONNECTIONS_MAX = 10_000;
const FIRST_SESSIONS = 2_000;
const FIRST_CONNECTIONS = 200;
const MANY_KEEP_ALIVES = 10_000;
/** How often the two servers are measured in turn. */
const TURNS = 3;
const SETTLE_MS = 1_000;
/** So long that no session expires during the measurement. */
const LONG_LEASE_MS = 3_600_000;
/** Long enough for the one remaining client to return. */
const EXPIRY_LEASE_MS = 5_000;
