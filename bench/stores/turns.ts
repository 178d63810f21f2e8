/** Measures stacks by turns, so that whatever else happens on the machine affects all of them. */
import { setTimeout as delay } from "node:timers/promises";
import { median } from "../measure.ts";
import type { Turn } from "./client.child.ts";
import type { Cell } from "./measurements.ts";
import { flushCount, processorUs } from "./meters.ts";
import { type Effort, type NamedShape, type WorkloadName, workloads } from "./plan.ts";
import type { RunningStack } from "./process-group.ts";
import type { Measured } from "./ratios.ts";
import type { RunningServer } from "./servers.ts";

/**
 * Node still compiles after tens of thousands of calls, and each shape needs other code. All stacks warm up at the same
 * time, because a single operation mostly waits for the disk.
 */
export async function warmUp(
  shape: NamedShape,
  runningStacks: readonly RunningStack[],
  { warmUpCalls }: Effort,
): Promise<void> {
  await Promise.all(
    runningStacks.map(async ({ client, server }) => {
      await client.call("connect", shape);
      await client.call("warmUp", warmUpCalls);
      await untilIdle(server);
    }),
  );
}

/** Throws if a result is wrong, or if a stack answers lone operations without flushes. */
export async function measureShape(
  workload: WorkloadName,
  shape: NamedShape,
  runningStacks: readonly RunningStack[],
  { rounds, turnMs }: Effort,
): Promise<Measured[]> {
  const turns = new Map(runningStacks.map((running) => [running, [] as MeteredTurn[]]));
  for (let round = 0; round < rounds; round++) {
    for (const running of inOrderOf(round, runningStacks)) {
      turns.get(running)?.push(await meteredTurn(running, turnMs));
    }
  }
  const cells: Measured[] = [];
  for (const [{ stack, client }, own] of turns) {
    const cell = {
      workload,
      stack: stack.name,
      shape: shape.name,
      ...summary(own, await client.call("takeLatencies")),
    };
    await client.call("disconnect");
    await client.call("check");
    const { commandShare = 1 } = workloads[workload];
    if (shape.name === "1x1" && own.some(({ count, flushes }) => flushes < Math.floor(count * commandShare))) {
      throw new Error(`${stack.name} is not durable: a lone operation has ${cell.flushes} flushes.`);
    }
    const rounds = own.map((turn) => ({ perSecond: rateOf(turn), serverUs: turn.serverUs / turn.count }));
    cells.push({ summary: cell, rounds });
  }
  return cells;
}

/** Varies the order, so that no stack always follows the same other stack. */
export function inOrderOf(round: number, runningStacks: readonly RunningStack[]): readonly RunningStack[] {
  return round % 2 === 0 ? runningStacks : runningStacks.toReversed();
}

export function timeOf({ pids }: RunningServer): number {
  return processorUs(pids);
}

interface MeteredTurn extends Turn {
  readonly serverUs: number;
  /** NaN if the disk does not count them. */
  readonly flushes: number;
}

async function meteredTurn({ client, server }: RunningStack, turnMs: number): Promise<MeteredTurn> {
  const flushes = () => flushCount(server.place.directory) ?? Number.NaN;
  const [usBefore, flushesBefore] = [timeOf(server), flushes()];
  const turn = await client.call("turn", turnMs);
  await untilIdle(server);
  return { ...turn, serverUs: timeOf(server) - usBefore, flushes: flushes() - flushesBefore };
}

/**
 * Waits until the server is idle, so that work after the last answer, such as a snapshot, counts for its own stack and
 * disturbs no other.
 */
async function untilIdle(server: RunningServer): Promise<void> {
  await server.catchUp?.();
  for (let waitedMs = 0; waitedMs < IDLE_WAIT_MAX_MS; waitedMs += IDLE_MS) {
    const usBefore = timeOf(server);
    await delay(IDLE_MS);
    if (timeOf(server) - usBefore < IDLE_MS * 1_000 * IDLE_SHARE) return;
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

const IDLE_MS = 25;
const IDLE_SHARE = 0.3;
const IDLE_WAIT_MAX_MS = 10_000;
