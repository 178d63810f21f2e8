/** Measures stacks by turns, so that whatever else happens on the machine affects all of them. */
import { setTimeout as delay } from "node:timers/promises";
import { median } from "../measure.ts";
import type { Turn } from "./client.child.ts";
import type { Cell, IdleShares } from "./figures.ts";
import type { Player } from "./heat.ts";
import { flushCount, processorUs } from "./meters.ts";
import { hasShape, LONE, type NamedShape, type Stack, type WorkloadName, workloads } from "./plan.ts";
import type { Measured } from "./ratios.ts";
import type { RunningServer } from "./servers.ts";

export interface Effort {
  readonly rounds: number;
  readonly turnMs: number;
  /** The longest time for the lone operations of a warm-up. */
  readonly warmUpMs: number;
  /** The least number of snapshots in the turns of an open loop. */
  readonly snapshots: number;
  /** How long a key lives in an open loop. */
  readonly shortKeyMs: number;
}

/**
 * Node still compiles after some thousand calls, and many functions run once for each flush. So all stacks first do tens of
 * thousands of lone operations, and then more in the shapes with 64 calls. They do so at the same time.
 */
export async function warmUp(workload: WorkloadName, players: readonly Player[], warmUpMs: number): Promise<void> {
  const batched = workloads[workload].shapes.filter(({ connections, inFlight }) => connections * inFlight === 64);
  for (const shape of [LONE, ...batched]) {
    const durationMs = shape === LONE ? warmUpMs : Math.min(warmUpMs, WARM_UP_BATCHED_MAX_MS);
    // A job has three calls.
    const countMax = workload === "jobs" ? WARM_UP_CALLS / 3 : WARM_UP_CALLS;
    const able = players.filter(({ stack }) => hasShape(stack, shape));
    await Promise.all(
      able.map(async ({ client }) => {
        await client.call("connect", shape);
        await client.call("turn", durationMs, countMax);
        await client.call("disconnect");
      }),
    );
  }
}

/** Throws if a result is wrong, or if a stack answers lone operations without flushes. */
export async function measureShape(
  workload: WorkloadName,
  shape: NamedShape,
  players: readonly Player[],
  { rounds, turnMs }: Effort,
): Promise<Measured<Cell>[]> {
  const turns = new Map(players.map((player) => [player, [] as MeteredTurn[]]));
  const pools = new Map<Stack, { poolSize: number }>();
  for (const player of players) {
    const { stack, client, server } = player;
    if (stack.hasPool && shape.connections > 1) pools.set(stack, await bestPool(player, shape, turnMs));
    await client.call("connect", { ...shape, ...pools.get(stack) });
    // The first turn in a shape does not count.
    await client.call("turn", turnMs, Number.MAX_SAFE_INTEGER);
    await client.call("takeLatencies");
    await untilCalm(server);
  }
  for (let round = 0; round < rounds; round++) {
    for (const player of inOrderOf(round, players)) {
      turns.get(player)?.push(await meteredTurn(player, turnMs));
    }
  }
  const cells: Measured<Cell>[] = [];
  for (const [{ stack, client }, own] of turns) {
    const cell = {
      workload,
      stack: stack.name,
      shape: shape.name,
      ...summary(own, await client.call("takeLatencies")),
      ...pools.get(stack),
    };
    await client.call("disconnect");
    await client.call("check");
    if (shape.name === "1x1" && !stack.onlyReads && !stack.isEmpty && (cell.flushes ?? 1) < 1) {
      throw new Error(`${stack.name} is not durable: a lone operation has ${cell.flushes} flushes.`);
    }
    const rounds = own.map((turn) => ({ ...turn, perSecond: rateOf(turn), serverUs: turn.serverUs / turn.count }));
    cells.push({ summary: cell, rounds });
  }
  return cells;
}

export async function measureIdle(cluster: RunningServer, durationMs: number): Promise<IdleShares> {
  const { pids, etcdPids = [] } = cluster;
  // Node collects its garbage some seconds after the last load.
  await delay(durationMs);
  const [startedAt, hawserUs, etcdUs] = [performance.now(), processorUs(pids), processorUs(etcdPids)];
  await delay(durationMs);
  const elapsedUs = (performance.now() - startedAt) * 1_000;
  return {
    hawser: rounded((processorUs(pids) - hawserUs) / elapsedUs),
    etcd: rounded((processorUs(etcdPids) - etcdUs) / elapsedUs),
  };
}

/** No stack always follows the same one. */
export function inOrderOf(round: number, players: readonly Player[]): readonly Player[] {
  return round % 2 === 0 ? players : players.toReversed();
}

export function timeOf({ pids, etcdPids = [] }: RunningServer): number {
  return processorUs([...pids, ...etcdPids]);
}

/** Tries each size for some turns. The median leaves out the first one, in which new connections prepare their statements. */
async function bestPool({ client }: Player, shape: NamedShape, turnMs: number): Promise<{ poolSize: number }> {
  let best = { poolSize: 0, perSecond: 0 };
  for (const poolSize of POOL_SIZES) {
    await client.call("connect", { ...shape, poolSize });
    const rates: number[] = [];
    while (rates.length < POOL_TURNS) rates.push(rateOf(await client.call("turn", turnMs, Number.MAX_SAFE_INTEGER)));
    await client.call("disconnect");
    const perSecond = median(rates.slice(1));
    if (perSecond > best.perSecond) best = { poolSize, perSecond };
  }
  return { poolSize: best.poolSize };
}

interface MeteredTurn extends Turn {
  readonly serverUs: number;
  /** NaN if the disk does not count them. */
  readonly flushes: number;
}

async function meteredTurn({ client, server }: Player, turnMs: number): Promise<MeteredTurn> {
  const flushes = () => flushCount(server.place.directory) ?? Number.NaN;
  const [usBefore, flushesBefore] = [timeOf(server), flushes()];
  const turn = await client.call("turn", turnMs, Number.MAX_SAFE_INTEGER);
  await untilCalm(server);
  return { ...turn, serverUs: timeOf(server) - usBefore, flushes: flushes() - flushesBefore };
}

/** So work after the last answer, such as a snapshot, counts for its own stack and disturbs no other. */
async function untilCalm(server: RunningServer): Promise<void> {
  await server.catchUp?.();
  for (let waitedMs = 0; waitedMs < CALM_WAIT_MAX_MS; waitedMs += CALM_MS) {
    const usBefore = timeOf(server);
    await delay(CALM_MS);
    if (timeOf(server) - usBefore < CALM_MS * 1_000 * CALM_SHARE) return;
  }
}

function rateOf({ count, durationMs }: Turn): number {
  return (count * 1_000) / durationMs;
}

function summary(turns: readonly MeteredTurn[], { p50Ms, p99Ms }: Pick<Cell, "p50Ms" | "p99Ms">) {
  const rates = turns.map(rateOf);
  const sum = (name: keyof MeteredTurn) => turns.reduce((total, turn) => total + turn[name], 0);
  const each = (name: keyof MeteredTurn) => rounded(sum(name) / sum("count"));
  return {
    perSecond: rounded(median(rates)),
    perSecondMin: rounded(Math.min(...rates)),
    perSecondMax: rounded(Math.max(...rates)),
    p50Ms: rounded(p50Ms),
    p99Ms: rounded(p99Ms),
    serverUs: each("serverUs"),
    clientUs: each("clientUs"),
    ...(!Number.isNaN(sum("flushes")) && { flushes: each("flushes") }),
  };
}

function rounded(value: number): number {
  return Number(value.toPrecision(3));
}

const WARM_UP_CALLS = 30_000;
const WARM_UP_BATCHED_MAX_MS = 5_000;
const POOL_SIZES = [1, 2, 4, 8, 16, 32, 64];
const POOL_TURNS = 4;
const CALM_MS = 25;
const CALM_SHARE = 0.3;
const CALM_WAIT_MAX_MS = 10_000;
