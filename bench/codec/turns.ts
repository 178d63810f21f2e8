import { fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { median, nanosecondsPerCall, processorNanosecondsPerCall } from "../measure.ts";
import { progress } from "../report.ts";

/**
 * Compares codecs that each have their own process. They take short turns at each case, because the speed of a shared
 * machine changes within seconds.
 */

/** The parts of a case, such as `encodeNs`, with their times for one message. A part that a codec lacks is missing. */
export type Times = Readonly<Record<string, number>>;

export interface Plan {
  /** Each round has new processes. */
  readonly rounds: number;
  readonly warmUpMs: number;
  /** How long each part of a case is measured in a round. */
  readonly roundMs: number;
}

/** What a process does for one case. */
export interface Work {
  readonly parts: Readonly<Record<string, (() => unknown) | undefined>>;
  /** The number of messages that one call handles. */
  readonly messages: number;
  /** Set if the results are so large that rare garbage collections are most of the cost. Short turns would miss them by chance. */
  readonly countsCollections?: boolean | undefined;
}

/** Starts `script` once for each side, with the side's arguments. Returns the medians by side and case. */
export async function takeTurns(
  script: URL,
  sides: readonly (readonly string[])[],
  caseCount: number,
  plan: Plan,
): Promise<readonly (readonly Times[])[]> {
  const turns = sides.map(() => Array.from({ length: caseCount }, (): Times[] => []));
  for (let round = 1; round <= plan.rounds; round++) {
    progress(`round ${round} of ${plan.rounds}`);
    const processes: Side[] = [];
    for (const args of sides) processes.push(await startSide(script, [String(plan.warmUpMs), ...args]));
    for (let index = 0; index < caseCount; index++) {
      for (let spentMs = 0; spentMs < plan.roundMs; spentMs += TURN_MS) {
        for (const [side, { measure }] of processes.entries()) turns[side]?.[index]?.push(await measure(index));
      }
    }
    await Promise.all(processes.map(({ end }) => end()));
  }
  return turns.map((cases) => cases.map(medians));
}

/** The arguments of the side that this process measures. */
export const sideArguments: readonly string[] = process.argv.slice(3);

/** Measures a case whenever `takeTurns` asks for it. */
export function answerTurns(works: readonly Work[]): void {
  // All cases run first, so that the measured code has seen every type of message, as in a real program.
  const runs = works.flatMap(({ parts }) => Object.values(parts));
  const everything = (): void => {
    for (const run of runs) run?.();
  };
  nanosecondsPerCall(everything, Number(process.argv[2]) * 4, 1);
  process.on("message", (index: number) => {
    const { parts, messages, countsCollections } = works[index] as Work;
    const measure = (run: () => unknown): number =>
      countsCollections ? processorNanosecondsPerCall(run, LONG_TURN_MS) : nanosecondsPerCall(run, TURN_MS, TURN_MS);
    const times = Object.entries(parts).flatMap(([part, run]) =>
      run === undefined ? [] : [[part, measure(run) / messages]],
    );
    process.send?.(Object.fromEntries(times));
  });
  process.send?.({});
}

interface Side {
  measure(index: number): Promise<Times>;
  end(): Promise<unknown>;
}

async function startSide(script: URL, args: readonly string[]): Promise<Side> {
  const child = fork(fileURLToPath(script), args);
  const exited = once(child, "exit");
  const answer = async (): Promise<Times> => {
    const message = await Promise.race([once(child, "message"), exited.then(() => undefined)]);
    if (message === undefined) throw new Error(`the process for ${args.join(" ")} ended with ${child.exitCode}`);
    return message[0];
  };
  await answer();
  return {
    measure(index) {
      child.send(index);
      return answer();
    },
    end() {
      child.disconnect();
      return exited;
    },
  };
}

function medians(turns: readonly Times[]): Times {
  const middle = (part: string): number => median(turns.flatMap((times) => times[part] ?? []));
  return Object.fromEntries(Object.keys(turns[0] ?? {}).map((part) => [part, middle(part)]));
}

const TURN_MS = 10;
/** V8 collects after each 64 MB of new buffers. Results of 4 KiB reach that several times in such a turn. */
const LONG_TURN_MS = 150;
