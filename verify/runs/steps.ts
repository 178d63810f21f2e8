import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { sourceFlags } from "../../test/support/node-flags.ts";
import type { Outcome } from "./times.ts";

/**
 * A step is a command as a developer types it in the project's folder, so a failed step can be copied and repeated:
 * `HAWSER_SEED=7 npm run verify -- simulate --seeds 1`. Its words are separated by single spaces and have no quotes.
 */
export type Step = string;

export interface Result {
  readonly step: Step;
  readonly hasPassed: boolean;
  readonly seconds: number;
  /** The first lines of a failed step that name a failed test or an error. */
  readonly causes: readonly string[];
  /** How each test file has ended, if the step has run vitest. */
  readonly testFiles: readonly Outcome[];
}

export interface Plan {
  /** Steps that use all processors. They run first, one after the other. */
  readonly alone: readonly Step[];
  /** Steps that use one processor each. They begin in this order. */
  readonly together: readonly Step[];
  /** The steps that install something for one of those. Each runs once, just before the first step that needs it. */
  readonly needs?: ReadonlyMap<Step, readonly Step[]>;
  /** How many of those run at once. Default: one for each processor. */
  readonly width?: number;
}

/** Runs all steps, also after one has failed, so that one run shows every failure. Returns the exit code. */
export async function runPlan(
  { alone, together, needs, width }: Plan,
  onEnd?: (result: Result) => void,
): Promise<number> {
  const results: Result[] = [];
  const run = async (step: Step, prints: Printing) => {
    const result = await runStep(step, prints);
    results.push(result);
    onEnd?.(result);
  };
  for (const step of alone) await run(step, "at once");
  const queue = [...together];
  const installs = new Map<Step, Promise<void>>();
  const runWithNeeds = async (step: Step, prints: Printing) => {
    for (const needed of needs?.get(step) ?? []) {
      if (!installs.has(needed)) installs.set(needed, run(needed, prints));
      await installs.get(needed);
    }
    await run(step, prints);
  };
  await inParallel(() => queue.shift(), runWithNeeds, width);
  console.log(`\n${summary(results)}`);
  return results.every(({ hasPassed }) => hasPassed) ? 0 : 1;
}

/** Keeps every processor busy with a step, until `next` gives none. */
export async function runTogether(next: () => Step | undefined): Promise<readonly Result[]> {
  const results: Result[] = [];
  await inParallel(next, async (step, prints) => void results.push(await runStep(step, prints)));
  return results;
}

async function inParallel(
  next: () => Step | undefined,
  run: (step: Step, prints: Printing) => Promise<void>,
  width: number = availableParallelism(),
): Promise<void> {
  const work = async () => {
    for (let step = next(); step !== undefined; step = next()) await run(step, "at its end");
  };
  await Promise.all(Array.from({ length: width }, work));
}

export function summary(results: readonly Result[]): string {
  const lines = results.flatMap(({ step, hasPassed, seconds, causes }) => [
    `${hasPassed ? "ok    " : "FAILED"} ${seconds.toFixed(0).padStart(4)} s  ${hasPassed ? abbreviated(step) : step}`,
    ...causes.map((cause) => `    ${cause}`),
  ]);
  const failed = results.filter(({ hasPassed }) => !hasPassed).length;
  return [...lines, `steps: ${results.length - failed} passed, ${failed} failed`].join("\n");
}

function abbreviated(step: Step): string {
  return step.length > 140 ? `${step.slice(0, 140)}…` : step;
}

/** Steps that run at the same time print at their end, so that their lines do not mix. */
type Printing = "at once" | "at its end";

async function runStep(step: Step, prints: Printing): Promise<Result> {
  const { command, args, env } = processOf(step);
  const begunAt = performance.now();
  if (prints === "at once") console.log(`\n$ ${step}`);
  const outcomesFile = join(tmpdir(), `hawser-outcomes-${randomUUID()}.json`);
  const child = spawn(command, args, {
    cwd: root,
    env: { ...env, HAWSER_OUTCOMES: outcomesFile },
    stdio: ["ignore", "pipe", "pipe"],
  });
  const printed: Buffer[] = [];
  for (const name of ["stdout", "stderr"] as const) {
    child[name].on("data", (data: Buffer) => {
      printed.push(data);
      if (prints === "at once") process[name].write(data);
    });
  }
  const [status] = await once(child, "close").catch((error: unknown) => [console.error(String(error))]);
  const output = Buffer.concat(printed).toString();
  if (prints === "at its end") console.log(`\n$ ${step}\n${output}`);
  const hasPassed = status === 0;
  const text = hasPassed ? "" : stripVTControlCharacters(output);
  const seconds = (performance.now() - begunAt) / 1_000;
  const testFiles = existsSync(outcomesFile) ? JSON.parse(readFileSync(outcomesFile, "utf8")) : [];
  rmSync(outcomesFile, { force: true });
  return { step, hasPassed, seconds, causes: causesIn(text), testFiles };
}

/** The summary repeats these lines, because a log of CI is long and is often cut to its end. */
function causesIn(text: string): readonly string[] {
  // Passing tests print errors too, and vitest lists the failures after them.
  const failures = text.slice(Math.max(0, text.search(/^ *FAIL |Unhandled Errors/m)));
  const lines = failures.match(/^ *FAIL .*|^\w*Error\b.*|^.*\berror TS\d+.*|^This error originated in .*/gm) ?? [];
  return lines.slice(0, 6).map((line) => line.trim().slice(0, 200));
}

function processOf(step: Step): { command: string; args: readonly string[]; env: NodeJS.ProcessEnv } {
  // A step has only the seed and the effort that it names, so it does the same in every shell.
  const { HAWSER_SEED: _seed, HAWSER_EFFORT: _effort, ...inherited } = process.env;
  const words = step.split(" ");
  const settings = words.splice(
    0,
    words.findIndex((word) => !word.includes("=")),
  );
  const env = {
    // tsc, esbuild and Go's compiler then collect garbage less often, which saves processor time.
    GOGC: "400",
    ...inherited,
    ...Object.fromEntries(settings.map((setting) => setting.split("="))),
  };
  const [command = "", ...args] = words;
  if (!words.join(" ").startsWith("npm run verify -- ")) return { command, args, env };
  // The tests' loader starts faster than npm and tsx, and a run has many such steps.
  return { command: process.execPath, args: [...sourceFlags, "verify/main.ts", ...words.slice(4)], env };
}

const root = join(import.meta.dirname, "../..");
