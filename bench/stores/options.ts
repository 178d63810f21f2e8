import { parseArgs } from "node:util";
import { type Effort, hasShape, type NamedShape, type Stack, type WorkloadName, workloads } from "./plan.ts";
import type { NodeFlags } from "./process-group.ts";

export interface Options {
  readonly contests: readonly Contest[];
  effortOf(shape: NamedShape): Effort;
  readonly nodeFlags: NodeFlags;
  readonly jobConcurrency: number | undefined;
  readonly sabotage: boolean;
  /** Whether no option has changed the run, so that it may be recorded. */
  readonly isFull: boolean;
  /** Whether every stack runs in every shape. Other runs print each table as soon as it is measured. */
  readonly hasAllCells: boolean;
}

/** The chosen stacks and shapes of one workload. */
export interface Contest {
  readonly workload: WorkloadName;
  readonly stacks: readonly Stack[];
  readonly shapes: readonly NamedShape[];
}

/** Returns `undefined` for `--help`. Throws if an option is wrong. */
export function parseOptions(args: string[]): Options | undefined {
  const { values } = parseArgs({ args, options: OPTIONS });
  if (values.help) return undefined;
  const isShort = values.quick || values.sabotage;
  const all = Object.values(workloads);
  const workloadNames = chosen("workloads", values.workloads, Object.keys(workloads));
  const stackNames = chosen("stacks", values.stacks, namesOf(all.flatMap(({ stacks }) => stacks)));
  const shapeNames = chosen("shapes", values.shapes, namesOf(all.flatMap(({ shapes }) => shapes)));
  const contests = (Object.keys(workloads) as WorkloadName[])
    .filter((workload) => workloadNames.includes(workload))
    .map((workload) => {
      const shapes = workloads[workload].shapes.filter(({ name }) => shapeNames.includes(name));
      const isChosen = (stack: Stack) => stackNames.includes(stack.name) && shapes.some((one) => hasShape(stack, one));
      return { workload, shapes, stacks: workloads[workload].stacks.filter(isChosen) };
    })
    .filter(({ stacks }) => stacks.length > 0);
  if (contests.length === 0) throw new Error("None of these stacks has one of these workloads and shapes.");
  const [rounds, turnMs, warmUpCalls, shortKeyMs] = (["rounds", "turn-ms", "warm-up-calls", "key-ms"] as const).map(
    (option) => count(option, values[option]),
  );
  return {
    contests,
    effortOf(shape) {
      const usual = isShort ? SHORT : { ...FULL, ...shape.effort };
      return {
        rounds: rounds ?? usual.rounds,
        turnMs: turnMs ?? usual.turnMs,
        warmUpCalls: warmUpCalls ?? usual.warmUpCalls,
        shortKeyMs: shortKeyMs ?? usual.shortKeyMs,
      };
    },
    nodeFlags: { server: values["server-flag"] ?? [], client: values["client-flag"] ?? [] },
    jobConcurrency: count("job-concurrency", values["job-concurrency"]),
    sabotage: values.sabotage ?? false,
    isFull: args.length === 0,
    hasAllCells: !(values.workloads ?? values.stacks ?? values.shapes ?? values.sabotage),
  };
}

function chosen(option: string, list: string | undefined, names: readonly string[]): readonly string[] {
  const wanted = list?.split(",") ?? names;
  const unknown = wanted.find((name) => !names.includes(name));
  if (unknown !== undefined) throw new Error(`--${option} has "${unknown}", it takes: ${names.join(", ")}`);
  return wanted;
}

function count(option: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`--${option} is "${text}", it must be a whole number above 0`);
  return Number(text);
}

function namesOf(things: readonly { readonly name: string }[]): string[] {
  return [...new Set(things.map(({ name }) => name))];
}

/** A turn is long enough that one major collection, which can take 150 ms, does not decide its rate. */
const FULL: Effort = { rounds: 3, turnMs: 3_000, warmUpCalls: 30_000, shortKeyMs: 5_000 };
const SHORT: Effort = { rounds: 1, turnMs: 100, warmUpCalls: 100, shortKeyMs: 1_000 };

const OPTIONS = {
  workloads: { type: "string" },
  stacks: { type: "string" },
  shapes: { type: "string" },
  rounds: { type: "string" },
  "turn-ms": { type: "string" },
  "warm-up-calls": { type: "string" },
  "key-ms": { type: "string" },
  "job-concurrency": { type: "string" },
  "server-flag": { type: "string", multiple: true },
  "client-flag": { type: "string", multiple: true },
  quick: { type: "boolean" },
  sabotage: { type: "boolean" },
  help: { type: "boolean" },
} as const;

export const usage: string = `npm run bench -- stores [OPTIONS]    compares hawser with durable stores

  --workloads A,B      ${Object.keys(workloads).join(", ")}
  --stacks A,B         ${Object.entries(workloads)
    .map(([workload, { stacks }]) => `of ${workload}: ${namesOf(stacks).join(", ")}`)
    .join(`\n${" ".repeat(23)}`)}
  --shapes A,B         connections, and calls on each or a second: ${namesOf(Object.values(workloads).flatMap(({ shapes }) => shapes)).join(", ")}
  --rounds N           turns of each stack in each shape
  --turn-ms N          the length of a turn
  --warm-up-calls N    the calls of each stack before its turns in each shape
  --key-ms N           how long the stores keep a key in the open loop. Longer keys make a larger state
  --job-concurrency N  the jobConcurrency of the stack hawser-run, in place of its default
  --server-flag=FLAG   a flag for the Node of hawser and Fastify, such as --cpu-prof; may be repeated
  --client-flag=FLAG   the same for all clients
  --quick              one short turn each, which only shows that everything works
  --sabotage           changes each store behind its model, and fails unless the check notices

Programs are found on the PATH, or by VALKEY_SERVER, ETCD and POSTGRES_BIN. Data goes to TMPDIR.`;
