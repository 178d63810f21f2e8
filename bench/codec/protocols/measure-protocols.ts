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

/**
 * Each round has a new process for each side. They take short turns at each message, because the speed of a shared
 * machine changes within seconds.
 */
export async function measureProtocol(protocol: Protocol, plan: Plan): Promise<readonly MessageFigures[]> {
  const turns = protocol.contests.map(({ name }) => ({
    name,
    hawser: [] as SideFigures[],
    rival: [] as SideFigures[],
  }));
  for (let round = 1; round <= plan.rounds; round++) {
    const hawser = await startSide(protocol.name, "hawser", plan);
    const rival = await startSide(protocol.name, "rival", plan);
    for (const [index, figures] of turns.entries()) {
      for (let spentMs = 0; spentMs < plan.roundMs; spentMs += TURN_MS) {
        figures.hawser.push(await hawser.measure(index));
        figures.rival.push(await rival.measure(index));
      }
    }
    await Promise.all([hawser.end(), rival.end()]);
  }
  return turns.map(({ name, hawser, rival }) => ({
    protocol: protocol.name,
    package: protocol.package,
    message: name,
    hawser: medians(hawser),
    rival: medians(rival),
  }));
}

async function startSide(name: string, side: string, { warmUpMs }: Plan) {
  const path = fileURLToPath(new URL("./protocol.child.ts", import.meta.url));
  const child = fork(path, [name, side, String(warmUpMs), String(TURN_MS)]);
  const exited = once(child, "exit");
  const answer = async (): Promise<SideFigures> => {
    const message = await Promise.race([once(child, "message"), exited.then(() => undefined)]);
    if (message === undefined) throw new Error(`the process that measures ${name} ended with ${child.exitCode}`);
    return message[0];
  };
  await answer();
  return {
    measure(index: number) {
      child.send(index);
      return answer();
    },
    end() {
      child.disconnect();
      return exited;
    },
  };
}

function medians(rounds: readonly SideFigures[]): SideFigures {
  const middle = (part: keyof SideFigures): number | undefined => {
    const values = rounds.flatMap((figures) => figures[part] ?? []);
    return values.length === 0 ? undefined : Number(median(values).toFixed(1));
  };
  return { encodeNs: middle("encodeNs"), decodeNs: middle("decodeNs") };
}

const TURN_MS = 10;
