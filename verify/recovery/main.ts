/** `npm run verify -- recovery` mixes operators' actions, and compares the service with a record of its answers. */
import { randomInt } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { removeWithThisProcess } from "../../examples/owned-process.ts";
import { readOptions, wholeNumber } from "../shared/options.ts";
import { Random, seedFor } from "../shared/random.ts";
import { bringUp } from "./advice.ts";
import { events, work } from "./events.ts";
import { Ledger } from "./ledger.ts";
import { Violation } from "./record.ts";
import { createWorld, type Profile } from "./world.ts";

const help = `npm run verify -- recovery [OPTIONS]

--seed N          the first world. Default: a random one
--seeds N         the number of worlds. Default: 4
--steps N         the events in each world. Default: 10
--only A,B        draws only these events
--sources FOLDER  tests another checkout of hawser, from 0.4.0 on

An odd seed keeps the state on disk, a multiple of 3 has three members, and a multiple of 5 has no archive.
A multiple of 4 or 7 has the default settings, and the others have those of a new project.

Events: ${Object.keys(events).join(", ")}`;

function parseOptions() {
  const text = { type: "string" } as const;
  const { values } = parseArgs({
    options: { seed: text, seeds: text, steps: text, only: text, sources: text, help: { type: "boolean" } },
  });
  if (values.help) return undefined;
  const names = values.only?.split(",") ?? Object.keys(events);
  const unknown = names.find((name) => !Object.hasOwn(events, name));
  if (unknown !== undefined) throw new Error(`there is no event "${unknown}"`);
  return {
    firstSeed: wholeNumber("--seed", values.seed, randomInt(1e9)),
    seeds: wholeNumber("--seeds", values.seeds, 4, 1),
    steps: wholeNumber("--steps", values.steps, 10),
    sources: resolve(values.sources ?? join(import.meta.dirname, "../..")),
    names,
  };
}

async function runWorld(ledger: Ledger, folder: string, seed: number, steps: number, names: readonly string[]) {
  const profile: Profile = {
    isOnDisk: seed % 2 === 1,
    isCluster: seed % 3 === 0,
    hasArchive: seed % 5 !== 0,
    hasDefaults: seed % 4 === 0 || seed % 7 === 0,
  };
  const fitting = Object.entries(events).filter(
    ([name, { fits }]) => names.includes(name) && (fits?.(profile) ?? true),
  );
  console.log(`seed ${seed}: ${JSON.stringify(profile)}, ${fitting.length} kinds of event`);
  if (fitting.length === 0) return;
  await using world = await createWorld(ledger, folder, profile, new Random(seedFor(seed, "recovery")));
  await bringUp(world);
  if (!profile.hasDefaults) world.service.added["MUST_EXIST"] = "1";
  await work(world);
  for (let step = 0; step < steps; step++) {
    const [name, event] = world.random.pick(fitting);
    world.note(name);
    await event.run(world);
    await work(world);
  }
}

const options = await readOptions(help, parseOptions);
if (options !== undefined) {
  const { sources, firstSeed, seeds, steps, names } = options;
  const project = mkdtempSync(join(sources, "test/tmp-"));
  removeWithThisProcess(project);
  const ledger = new Ledger(sources, project);
  await ledger.build();
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    const folder = mkdtempSync(join(tmpdir(), "hawser-recovery-"));
    try {
      await runWorld(ledger, folder, seed, steps, names);
      rmSync(folder, { recursive: true });
    } catch (error) {
      console.log(
        `FAILED --seed ${seed} --seeds 1: ${error instanceof Violation ? error.message : (error as Error).stack}`,
      );
      console.log(`The servers' logs and stores are in ${folder}\n`);
      process.exitCode = 1;
    }
  }
}
