import { median } from "../measure.ts";
import { progress } from "../report.ts";
import type { EchoMeasurements } from "../show/transport.ts";
import type { StackName } from "./load-stack.ts";
import { Peer } from "./process.ts";
import type { Round, RoundMeasurements } from "./requests.ts";

export interface EchoPlan {
  readonly stacks: readonly StackName[];
  readonly rounds: number;
  readonly warmUpMs: number;
  readonly roundMs: number;
  readonly cells: readonly Cell[];
}

/** A size and a number of messages in flight. */
export type Cell = Pick<Round, "payloadBytes" | "inFlight">;

/**
 * Measures echoes. Every stack has its own server and client during the whole benchmark. In each round all cells are
 * measured, and within a cell all stacks, in a changing order, so that other load on the machine affects all of them.
 */
export async function measureEchoes(plan: EchoPlan): Promise<readonly EchoMeasurements[]> {
  const pairs: Pair[] = [];
  for (const stack of plan.stacks) pairs.push(await startPair(stack));
  const results = new Map<string, Measured[]>();
  for (let round = 0; round < plan.rounds; round++) {
    progress(`echoes, round ${round + 1} of ${plan.rounds}`);
    for (const cell of plan.cells) {
      for (let turn = 0; turn < pairs.length; turn++) {
        const pair = pairs[(turn + round) % pairs.length]!;
        const key = keyOf(pair.stack, cell);
        const measured = await measureRound(pair, cell, plan);
        results.set(key, [...(results.get(key) ?? []), measured]);
      }
    }
  }
  for (const { client, server } of pairs) for (const peer of [client, server]) await peer.stop();
  return plan.cells.flatMap((cell) =>
    plan.stacks.map((stack) => ({ ...cell, stack, ...medians(results.get(keyOf(stack, cell)) ?? []) })),
  );
}

interface Pair {
  readonly stack: StackName;
  readonly server: Peer;
  readonly client: Peer;
}

interface Measured extends RoundMeasurements {
  readonly serverCpuUs: number;
}

async function startPair(stack: StackName): Promise<Pair> {
  const server = await Peer.start("server.child.ts", stack);
  const client = await Peer.start("client.child.ts", stack, server.port);
  // Lets both sides compile their code before the measurement.
  await client.ask({ kind: "round", payloadBytes: 64, inFlight: 64, durationMs: COMPILE_MS });
  server.pause();
  client.pause();
  return { stack, server, client };
}

/** Only this pair of processes runs now, so that the timers and threads of the others take no time from it. */
async function measureRound({ stack, server, client }: Pair, cell: Cell, plan: EchoPlan): Promise<Measured> {
  server.resume();
  client.resume();
  await client.ask({ kind: "round", ...cell, durationMs: plan.warmUpMs });
  const before = await server.ask({ kind: "cpu" });
  const measurements = await client.ask({ kind: "round", ...cell, durationMs: plan.roundMs });
  const after = await server.ask({ kind: "cpu" });
  server.pause();
  client.pause();
  if (measurements.unanswered > 0) {
    throw new Error(
      `${stack} lost ${measurements.unanswered} of ${cell.inFlight} messages of ${cell.payloadBytes} bytes`,
    );
  }
  return { ...measurements, serverCpuUs: after - before };
}

function medians(rounds: readonly Measured[]): Omit<EchoMeasurements, "stack" | keyof Cell> {
  const of = (figure: (round: Measured) => number): number => median(rounds.map(figure));
  return {
    perSecond: of(({ perSecond }) => perSecond),
    p99Us: of(({ p99Us }) => p99Us),
    serverCpuUs: of(({ serverCpuUs, echoes }) => serverCpuUs / echoes),
    clientCpuUs: of(({ cpuUs, echoes }) => cpuUs / echoes),
  };
}

function keyOf(stack: StackName, { payloadBytes, inFlight }: Cell): string {
  return `${stack} ${payloadBytes} ${inFlight}`;
}

const COMPILE_MS = 400;
