import { setImmediate as nextTurn } from "node:timers/promises";
import { type Client, type ClientObservation, type ConnectOptions, createClient } from "hawser/client";
import type { Server } from "hawser/server";
import { createMemoryTransport } from "hawser/transport/memory";
import { zmtp } from "hawser/transport/zmtp";
import { expect, onTestFinished, vi } from "vitest";
import { SharedLog } from "../../support/shared-log.ts";
import { until } from "../../support/until.ts";
import { Network } from "./network.ts";
import { serve } from "./stage.ts";

/** Three members with a notebook. `a` leads. */
export interface Cluster {
  readonly a: Server;
  readonly b: Server;
  readonly c: Server;
  readonly log: SharedLog;
  readonly network: Network;
  /** A client that knows all members, and has not connected. It is closed after the test. */
  create(options?: Partial<ConnectOptions>): Client;
  /** The same, with a session. */
  connect(options?: Partial<ConnectOptions>): Promise<Client>;
  /** For each member, whether it has this session. */
  have(sessionId: string): readonly boolean[];
}

/** Starts a cluster whose clients connect over TCP. */
export function startCluster(): Promise<Cluster> {
  return start(new Network(zmtp), () => "tcp://127.0.0.1:0");
}

/**
 * Starts a cluster for a scenario that waits for many seconds. Time moves only by `passTime`, so a busy machine changes
 * nothing. Frames travel in memory, because the fake clock could not wait for a socket.
 */
export function startClusterOnFakeClock(): Promise<Cluster> {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "performance", "Date"] });
  onTestFinished(() => void vi.useRealTimers());
  return start(new Network(createMemoryTransport()), (memberId) => `memory://${memberId}`);
}

/** Advances the fake clock in steps. After each, the frames that it caused arrive and are answered. */
export async function passTime(durationMs: number): Promise<void> {
  for (let passedMs = 0; passedMs < durationMs; passedMs += STEP_MS) {
    vi.advanceTimersByTime(STEP_MS);
    for (let turn = 0; turn < TURNS_PER_STEP; turn++) await nextTurn();
  }
}

/** Collects a client's events from now on. */
export function recordEvents(client: Client): readonly ClientObservation[] {
  const seen: ClientObservation[] = [];
  void (async () => {
    for await (const observation of client.events()) seen.push(observation);
  })();
  return seen;
}

async function start(network: Network, addressOf: (memberId: string) => string): Promise<Cluster> {
  const { transport } = network;
  const log = new SharedLog("a");
  // Without `onReport` each member would warn that this engine has neither notes nor snapshots.
  const member = (memberId: string) =>
    serve({ memberId, address: addressOf(memberId), engine: log.member(memberId), transport, onReport: () => {} });
  const [a, b, c] = [await member("a"), await member("b"), await member("c")];
  const members = { a: a.address, b: b.address, c: c.address };
  for (const server of [a, b, c]) server.setMembers(members);
  const clients: Client[] = [];
  // Every scenario ends with a check for leaks. This hook runs before those that stop the servers.
  onTestFinished(async () => {
    network.heal();
    await Promise.all(clients.map((client) => client.close()));
    await until(() => network.routingIds.size === 0);
    expect({ a, b, c }[log.leader]?.sessionCount).toBe(0);
  });

  function create(options: Partial<ConnectOptions> = {}): Client {
    const client = createClient({ members, transport, ...SETTINGS, ...options });
    clients.push(client);
    return client;
  }
  async function connect(options?: Partial<ConnectOptions>): Promise<Client> {
    const client = create(options);
    await client.connect();
    return client;
  }
  const have = (sessionId: string) =>
    [a, b, c].map((server) => server.sessions().some((session) => session.sessionId === sessionId));
  return { a, b, c, log, network, create, connect, have };
}

const SETTINGS = { capabilities: { "test-worker": "v1.0" }, keepAliveIntervalMs: 10_000, sessionTimeoutMs: 30_000 };
const STEP_MS = 100;
/** More turns of the event loop than a handshake takes. */
const TURNS_PER_STEP = 20;
