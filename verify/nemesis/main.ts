/** `npm run verify -- nemesis` runs one service with every feature through every event. See verify/README.md. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { findEtcd } from "../../examples/cluster/etcd-process.ts";
import { anySeed } from "../../test/support/seed.ts";
import { editsFit } from "../shared/mutated-copy.ts";
import { readOptions, wholeNumber } from "../shared/options.ts";
import { commonEvents } from "./events.ts";
import { features } from "./features/index.ts";
import { plant, plantedBugs, runIn, unpackCommit } from "./other-code.ts";
import { run } from "./run.ts";

const eventNames = [...commonEvents, ...features.flatMap((one) => one.events?.(one.nothingSeen()) ?? [])].map(
  ({ name }) => name,
);

const help = `npm run verify -- nemesis [OPTIONS]

Runs a service that uses every feature, in real processes, while it kills and pauses them, breaks links, steps clocks, upgrades,
rolls back, imports and restores. Then it checks all that callers and workers have seen.

--engine lmdb|etcd   one server, or three on three members of etcd. Default: one run of each
--state PLACE        memory, disk or mixed: where the servers keep their rows
--seed N             the order of the events. With an even seed the servers on etcd keep their own snapshots
--seconds N          how long the events of a run go on. Default: until each has come
--only A,B           draws only from these events
--soak               the long profile: heavier clients, and a check of memory. Default: an hour on lmdb
--pace N             N times fewer calls, for a slow machine (1)
--patience N         the seconds after which the nemesis stops waiting for the service (120)
--commit COMMIT      runs the servers, clients and commands of another commit, from 0.6.0 on
--planted            plants bugs in a copy of the sources, and fails unless it finds each
--keep               keeps the history and the logs after a good run, too

Events: ${eventNames.join(", ")}

Exit codes: 0 all checks have passed; 1 one has failed; 2 a wrong option, or etcd or Go is missing.`;

const options = await readOptions(help, parseOptions);
if (options !== undefined) {
  const directory = mkdtempSync(join(tmpdir(), "hawser-nemesis-"));
  const isGood = await main(options, directory);
  // Runs in a copy of the repository keep their own files, so this directory is not needed then.
  if (options.commit !== undefined || options.planted || (isGood && !options.keep))
    rmSync(directory, { recursive: true });
  else console.log(`The history and the logs are kept in ${directory}`);
  // After a violation, calls may still wait for the service.
  process.exit(isGood ? 0 : 1);
}

async function main(given: NonNullable<typeof options>, directory: string): Promise<boolean> {
  const interrupt = new AbortController();
  const onSignal = () => {
    if (interrupt.signal.aborted) process.exit(130);
    console.log("The run ends after this event, with all checks. Press Ctrl+C again to end it at once.");
    interrupt.abort();
  };
  process.on("SIGINT", onSignal).on("SIGTERM", onSignal);
  if (given.commit !== undefined) {
    unpackCommit(given.commit, join(directory, "code"));
    const args = process.argv
      .slice(2)
      .filter((arg, at, all) => !arg.startsWith("--commit") && all[at - 1] !== "--commit");
    return (await runIn(join(directory, "code"), args)).code === 0;
  }
  if (given.planted) return findPlantedBugs(directory, given.seed);
  for (const engine of given.engines) {
    if (interrupt.signal.aborted) break;
    console.log(`${engine}, seed ${given.seed}; logs in ${join(directory, engine)}`);
    if ((await run(engine, join(directory, engine), { ...given, interrupted: interrupt.signal })).length > 0)
      return false;
  }
  return true;
}

async function findPlantedBugs(directory: string, seed: number): Promise<boolean> {
  const edits = Object.entries(plantedBugs).map(([name, bug]) => ({ ...bug, name }));
  if (!editsFit(".", edits)) return false;
  for (const [name, bug] of Object.entries(plantedBugs)) {
    plant(bug, join(directory, name));
    const args = [...bug.args.split(" "), "--seed", String(seed)];
    const { output } = await runIn(join(directory, name), args, { ...bug.variables, TMPDIR: directory });
    const isFound = output.includes(`VIOLATED "${bug.check}"`);
    console.log(`The planted bug ${name} was ${isFound ? "found" : "NOT FOUND"}.\n`);
    if (!isFound) return false;
  }
  return true;
}

function parseOptions() {
  const [text, flag] = [{ type: "string" }, { type: "boolean", default: false }] as const;
  const { values } = parseArgs({
    options: {
      ...{ engine: text, state: text, seed: text, seconds: text, only: text, pace: text, patience: text, commit: text },
      ...{ soak: flag, planted: flag, keep: flag, help: { ...flag, short: "h" } },
    },
  });
  if (values.help) return undefined;
  const { soak: isSoak, engine = isSoak ? "lmdb" : undefined } = values;
  const engines = (["lmdb", "etcd"] as const).filter((name) => name === (engine ?? name));
  if (engines.length === 0) throw new Error(`--engine is "${engine}", it must be lmdb or etcd`);
  const state = (["memory", "disk", "mixed"] as const).find((name) => name === (values.state ?? "memory"));
  if (state === undefined) throw new Error(`--state is "${values.state}", it must be memory, disk or mixed`);
  const only = values.only?.split(",");
  const unknown = only?.find((name) => !eventNames.includes(name));
  if (unknown !== undefined) throw new Error(`--only has "${unknown}", which is no event`);
  if (engines.includes("etcd")) findEtcd();
  if (spawnSync("go", ["version"]).status !== 0) throw new Error("Porcupine needs Go, which was not found");
  return {
    ...values,
    engines,
    state,
    only,
    isSoak,
    seed: wholeNumber("--seed", values.seed, anySeed()),
    seconds: values.seconds === undefined && !isSoak ? undefined : wholeNumber("--seconds", values.seconds, 3_600, 1),
    pace: wholeNumber("--pace", values.pace, 1, 1),
    patienceMs: wholeNumber("--patience", values.patience, 120, 30) * 1_000,
  };
}
