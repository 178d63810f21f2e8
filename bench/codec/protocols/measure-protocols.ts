import { fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { median } from "../../measure.ts";
import type { Protocol } from "./contest.ts";

/** The time of one library for one message. What the library cannot do is missing. */
export interface SideFigures {
  readonly encodeNs?: number | undefined;
  readonly decodeNs?: number | undefined;
}

export interface MessageFigures {
  readonly protocol: string;
  readonly package: string;
  readonly message: string;
  readonly hawser: SideFigures;
  readonly rival: SideFigures;
}

interface Plan {
  readonly rounds: number;
  readonly warmUpMs: number;
  readonly roundMs: number;
}

/** Both sides take turns, each time in a new process. */
export async function measureProtocol(protocol: Protocol, plan: Plan): Promise<readonly MessageFigures[]> {
  const rounds: Record<"hawser" | "rival", (readonly SideFigures[])[]> = { hawser: [], rival: [] };
  for (let round = 1; round <= plan.rounds; round++) {
    for (const side of ["hawser", "rival"] as const) rounds[side].push(await measureSide(protocol.name, side, plan));
  }
  return protocol.contests.map(({ name }, index) => ({
    protocol: protocol.name,
    package: protocol.package,
    message: name,
    hawser: medians(rounds.hawser.map((figures) => figures[index] ?? {})),
    rival: medians(rounds.rival.map((figures) => figures[index] ?? {})),
  }));
}

async function measureSide(name: string, side: string, { warmUpMs, roundMs }: Plan): Promise<readonly SideFigures[]> {
  const path = fileURLToPath(new URL("./protocol.child.ts", import.meta.url));
  const child = fork(path, [name, side, String(warmUpMs), String(roundMs)], {
    execArgv: [...process.execArgv, "--expose-gc"],
  });
  const [figures] = await Promise.race([
    once(child, "message"),
    once(child, "exit").then(([code]): never => {
      throw new Error(`the process that measures ${name} ended with ${code}`);
    }),
  ]);
  if (child.connected) child.disconnect();
  if (child.exitCode === null) await once(child, "exit");
  return figures;
}

function medians(rounds: readonly SideFigures[]): SideFigures {
  const middle = (part: keyof SideFigures): number | undefined => {
    const values = rounds.flatMap((figures) => figures[part] ?? []);
    return values.length === 0 ? undefined : Number(median(values).toFixed(1));
  };
  return { encodeNs: middle("encodeNs"), decodeNs: middle("decodeNs") };
}
