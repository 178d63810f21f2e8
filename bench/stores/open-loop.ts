/** Measures latencies at a fixed rate of arrivals, in turns that are long enough to include snapshots. */
import { progress } from "../report.ts";
import type { PacedTurn } from "./client.child.ts";
import type { Tail } from "./measurements.ts";
import type { Effort, NamedShape } from "./plan.ts";
import type { RunningStack } from "./process-group.ts";
import { inOrderOf, timeOf } from "./turns.ts";

/** Throws if a result is wrong. */
export async function measureTails(
  shape: NamedShape,
  perSecond: number,
  runningStacks: readonly RunningStack[],
  effort: Effort,
): Promise<Tail[]> {
  const turns = new Map(runningStacks.map((running) => [running, [] as MeteredTurn[]]));
  for (let round = 0; round < effort.rounds; round++) {
    for (const running of inOrderOf(round, runningStacks)) {
      turns.get(running)?.push(await meteredTurn(running, perSecond, round, effort));
    }
    progress(`${shape.title}: round ${round + 1}`);
  }
  const tails: Tail[] = [];
  for (const [{ stack, client, server }, own] of turns) {
    const p99s = own.map(({ p99Ms }) => p99Ms);
    const summary: Tail = {
      workload: "open",
      stack: stack.name,
      shape: shape.name,
      seconds: (own.length * effort.turnMs) / 1_000,
      ...(await client.call("takeTail")),
      p99MinMs: Math.min(...p99s),
      p99MaxMs: Math.max(...p99s),
      serverUs: sumOf(own, "serverUs") / sumOf(own, "count"),
      ...(server.read && { snapshots: sumOf(own, "snapshots"), snapshotBytes: (await server.read()).snapshotBytes }),
    };
    await client.call("disconnect");
    await client.call("check");
    tails.push(summary);
  }
  return tails;
}

interface MeteredTurn extends PacedTurn {
  readonly serverUs: number;
  readonly snapshots: number;
}

/**
 * A turn starts with unmeasured load, for as long as a key lives. After that, keys expire as fast as they arrive. The
 * keys of the previous stack have expired too, so its server is idle.
 */
async function meteredTurn(
  { client, server }: RunningStack,
  perSecond: number,
  round: number,
  { turnMs, shortKeyMs }: Effort,
): Promise<MeteredTurn> {
  const snapshots = async () => (await server.read?.())?.snapshots ?? 0;
  const seed = round + 1;
  await client.call("leadIn", { perSecond, durationMs: shortKeyMs, seed });
  const [snapshotsBefore, usBefore] = [await snapshots(), timeOf(server)];
  const turn = await client.call("pacedTurn", { perSecond, durationMs: turnMs, seed });
  return { ...turn, serverUs: timeOf(server) - usBefore, snapshots: (await snapshots()) - snapshotsBefore };
}

function sumOf(turns: readonly MeteredTurn[], name: keyof MeteredTurn): number {
  return turns.reduce((total, turn) => total + turn[name], 0);
}
