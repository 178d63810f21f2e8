import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { connect } from "hawser/client";
import { limits } from "hawser/server";
import type { KeepAliveFigures, ScaleFigures } from "../charts/recorded.ts";
import { median } from "../measure.ts";
import { Peer } from "../transport/process.ts";
import { connectionsPossible } from "./machine.ts";
import type {
  CrowdAnswers,
  CrowdQuestion,
  MemoryFigures,
  ObserverAnswers,
  ObserverQuestion,
  ServerAnswers,
  ServerQuestion,
} from "./questions.ts";

/** The duration of continuous measurements. */
export interface ScaleEffort {
  readonly windowMs: number;
}

/** Measures one server in one process, with all clients except one in a second process, and that one in a third. */
export async function measureScale(
  sessions: number,
  { windowMs }: ScaleEffort,
  progress: (text: string) => void,
): Promise<ScaleFigures> {
  const directory = mkdtempSync(join(tmpdir(), "hawser-bench-"));
  const connected = Math.min(sessions, connectionsPossible());
  try {
    let server = await startServerPeer(directory, 0);
    const { port } = server;
    const crowd = await Peer.start<CrowdQuestion, CrowdAnswers>("../sessions/crowd.child.ts", port);
    progress(`${sessions} sessions are created, and ${connected} of them connected`);
    const growth = await measureGrowth(server, crowd, sessions, connected);
    const observer = await Peer.start<ObserverQuestion, ObserverAnswers>("../sessions/observer.child.ts", port);
    progress("they do nothing but stay alive");
    const steady = await measureSteady({ server, crowd, observer }, connected, windowMs);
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
    return { sessions, connected, ...growth, ...steady, ...comeback, ...expiry };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

type ServerPeer = Peer<ServerQuestion, ServerAnswers>;
type CrowdPeer = Peer<CrowdQuestion, CrowdAnswers>;

interface Peers {
  readonly server: ServerPeer;
  readonly crowd: CrowdPeer;
  readonly observer: Peer<ObserverQuestion, ObserverAnswers>;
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
  const connected = await crowd.ask({ kind: "connect", connections });
  await delay(SETTLE_MS);
  const attached = grownBy(before, await server.ask({ kind: "memory" }), connections);
  return {
    createdPerSecond: (sessions * 1_000) / created.elapsedMs,
    connectedPerSecond: (connections * 1_000) / connected.elapsedMs,
    heapBytesPerDetached: detached.heapBytes,
    residentBytesPerDetached: detached.residentBytes,
    heapBytesPerConnected: detached.heapBytes + attached.heapBytes,
    residentBytesPerConnected: detached.residentBytes + attached.residentBytes,
  };
}

async function fillWriteAheadFiles(port: number): Promise<void> {
  const client = await connect({ members: { a: `tcp://127.0.0.1:${port}` } });
  const command = new Uint8Array(64 * 1_024);
  for (let sent = 0; sent < 2 * limits.aheadFileBytes; sent += command.length) await client.submit(command);
  await client.close();
}

function grownBy(before: MemoryFigures, after: MemoryFigures, count: number): MemoryFigures {
  return {
    heapBytes: (after.heapBytes - before.heapBytes) / count,
    residentBytes: (after.residentBytes - before.residentBytes) / count,
  };
}

/**
 * Measures the server's work for keep-alives only: at the client's default rate, at a higher rate, and with very many.
 */
async function measureSteady({ server, crowd, observer }: Peers, connected: number, windowMs: number) {
  const bareServer = await Peer.start("server.child.ts", "tcp");
  const bareCrowd: CrowdPeer = await Peer.start("../sessions/crowd.child.ts", bareServer.port);
  await bareCrowd.ask({ kind: "connectBare", connections: connected });
  const [own, bare] = [
    { server, crowd },
    { server: bareServer, crowd: bareCrowd },
  ];
  const [idle, bareIdle] = await costsInTurn(own, bare, connected / 30, windowMs);
  const [many, bareMany] = await costsInTurn(own, bare, MANY_KEEP_ALIVES, windowMs);
  for (const peer of [bareCrowd, bareServer]) await peer.stop();
  const each10s = await keepAliveCost(own, connected / 10, windowMs);
  const from = Date.now();
  await observer.ask({ kind: "begin" });
  await delay(windowMs);
  const calm = await observer.ask({ kind: "end", from, until: Date.now() });
  return { idle, bareIdle, each10s, many, bareMany, calm };
}

/** A server, and its clients that send keep-alives. */
interface Served {
  readonly server: { ask(question: { readonly kind: "cpu" }): Promise<number> };
  readonly crowd: CrowdPeer;
}

/**
 * Measures the cost of keep-alives on two servers in turn, so that other load on the machine affects both. Returns
 * medians.
 */
async function costsInTurn(one: Served, other: Served, perSecond: number, windowMs: number) {
  const costs: [KeepAliveFigures[], KeepAliveFigures[]] = [[], []];
  for (let turn = 0; turn < TURNS; turn++) {
    costs[0].push(await keepAliveCost(one, perSecond, windowMs / TURNS));
    costs[1].push(await keepAliveCost(other, perSecond, windowMs / TURNS));
  }
  return costs.map(medianCost) as [KeepAliveFigures, KeepAliveFigures];
}

function medianCost(costs: readonly KeepAliveFigures[]): KeepAliveFigures {
  return {
    perSecond: median(costs.map(({ perSecond }) => perSecond)),
    cpuPercent: median(costs.map(({ cpuPercent }) => cpuPercent)),
  };
}

async function keepAliveCost(
  { server, crowd }: Served,
  perSecond: number,
  windowMs: number,
): Promise<KeepAliveFigures> {
  await crowd.ask({ kind: "keepAlives", perSecond });
  await delay(SETTLE_MS);
  const before = await crowd.ask({ kind: "keepAlivesSent" });
  const usedBeforeUs = await server.ask({ kind: "cpu" });
  const startedAt = performance.now();
  await delay(windowMs);
  const usedUs = (await server.ask({ kind: "cpu" })) - usedBeforeUs;
  const elapsedMs = performance.now() - startedAt;
  const after = await crowd.ask({ kind: "keepAlivesSent" });
  await crowd.ask({ kind: "keepAlives", perSecond: 0 });
  return {
    perSecond: ((after.answered - before.answered) * 1_000) / elapsedMs,
    cpuPercent: usedUs / elapsedMs / 10,
  };
}

/** `killedAt` is the time at which the previous server and all connections ended. */
async function measureReturn({ crowd, observer }: Peers, killedAt: number) {
  const servingAt = Date.now();
  await observer.ask({ kind: "begin" });
  const { halfAt, allAt, attempts, lost } = await crowd.ask({ kind: "awaitAll" });
  const duringReturn = await observer.ask({ kind: "end", from: servingAt, until: allAt });
  return {
    servingAfterMs: servingAt - killedAt,
    halfBackAfterMs: halfAt - killedAt,
    allBackAfterMs: allAt - killedAt,
    attempts,
    sessionsLost: lost,
    duringReturn,
  };
}

/** All leases began with the server, so all end together. */
async function measureExpiry({ server, observer }: Peers, sessions: number) {
  await observer.ask({ kind: "begin" });
  let expiry = await server.ask({ kind: "expiry" });
  for (; expiry.expired < sessions; expiry = await server.ask({ kind: "expiry" })) await delay(100);
  const { firstAt, lastAt } = expiry;
  const duringExpiry = await observer.ask({ kind: "end", from: firstAt, until: lastAt });
  return { expiryMs: lastAt - firstAt, duringExpiry };
}

const FIRST_SESSIONS = 2_000;
const FIRST_CONNECTIONS = 200;
const MANY_KEEP_ALIVES = 10_000;
/** How often the two servers are measured in turn. */
const TURNS = 5;
const SETTLE_MS = 1_000;
/** So long that no session expires during the measurement. */
const LONG_LEASE_MS = 3_600_000;
/** Long enough for the one remaining client to return. */
const EXPIRY_LEASE_MS = 5_000;
