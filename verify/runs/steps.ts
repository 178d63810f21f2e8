import { spawn } from "node:child_process";
import { once } from "node:events";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { sourceFlags } from "../../test/support/node-flags.ts";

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
  /** The files of tests that have failed, if vitest has finished and nothing else has failed. */
  readonly failedFiles: readonly string[];
}

/** Knows which steps of a run need not be repeated. */
export interface RunProgress {
  /** The command for what is left of a step; `undefined` if it has passed. */
  leftOf(step: Step): Step | undefined;
  ended(step: Step, result: Result): void;
}

export interface Plan {
  /** Steps that use all processors. They run first, one after the other. */
  readonly alone: readonly Step[];
  /** Steps that use one processor each. The longest come first, so that the processors finish together. */
  readonly together: readonly Step[];
}

/** Runs all steps, also after one has failed, so that one run shows every failure. Returns the exit code. */
export async function runPlan({ alone, together }: Plan, progress?: RunProgress): Promise<number> {
  const results: Result[] = [];
  const run = async (step: Step, prints: Printing) => {
    const left = progress === undefined ? step : progress.leftOf(step);
    if (left === undefined) return console.log(`passed before: ${step}`);
    const result = await runStep(left, prints);
    results.push(result);
    progress?.ended(step, result);
  };
  for (const step of alone) await run(step, "at once");
  const queue = [...together];
  await onEveryProcessor(() => queue.shift(), run);
  console.log(`\n${summary(results)}`);
  return results.every(({ hasPassed }) => hasPassed) ? 0 : 1;
}

/** Keeps every processor busy with a step, until `next` gives none. */
export async function runTogether(next: () => Step | undefined): Promise<readonly Result[]> {
  const results: Result[] = [];
  await onEveryProcessor(next, async (step, prints) => void results.push(await runStep(step, prints)));
  return results;
}

async function onEveryProcessor(
  next: () => Step | undefined,
  run: (step: Step, prints: Printing) => Promise<void>,
): Promise<void> {
  const work = async () => {
    for (let step = next(); step !== undefined; step = next()) await run(step, "at its end");
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
}

export function summary(results: readonly Result[]): string {
  const lines = results.flatMap(({ step, hasPassed, seconds, causes }) => [
    `${hasPassed ? "ok    " : "FAILED"} ${seconds.toFixed(0).padStart(4)} s  ${step}`,
    ...causes.map((cause) => `    ${cause}`),
  ]);
  const failed = results.filter(({ hasPassed }) => !hasPassed).length;
  return [...lines, `steps: ${results.length - failed} passed, ${failed} failed`].join("\n");
}

/** Steps that run at the same time print at their end, so that their lines do not mix. */
type Printing = "at once" | "at its end";

async function runStep(step: Step, prints: Printing): Promise<Result> {
  const { command, args, env } = processOf(step);
  const begunAt = performance.now();
  if (prints === "at once") console.log(`\n$ ${step}`);
  const child = spawn(command, args, { cwd: root, env, stdio: ["ignore", "pipe", "pipe"] });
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
  return { step, hasPassed, seconds, causes: causesIn(text), failedFiles: failedFilesIn(text) };
}

function failedFilesIn(text: string): readonly string[] {
  const files = new Set(Array.from(text.matchAll(/^ *FAIL .*?(\S+\.test\.ts)/gm), ([, file]) => file as string));
  const counted = [...text.matchAll(/^ *Test Files +(\d+) failed/gm)].at(-1)?.[1];
  return Number(counted) === files.size && !text.includes("Unhandled Errors") ? [...files] : [];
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
    ...inherited,
    ...Object.fromEntries(settings.map((setting) => setting.split("="))),
  };
  const [command = "", ...args] = words;
  if (!words.join(" ").startsWith("npm run verify -- ")) return { command, args, env };
  // The tests' loader starts faster than npm and tsx, and a run has many such steps.
  return { command: process.execPath, args: [...sourceFlags, "verify/main.ts", ...words.slice(4)], env };
}

const root = join(import.meta.dirname, "../..");
