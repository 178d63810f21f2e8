import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Random } from "../shared/random.ts";
import { chooseCode } from "./code-under-test.ts";
import { EtcdCluster } from "./etcd-cluster.ts";
import { commonEvents } from "./events.ts";
import { features } from "./features/index.ts";
import { emptyHistory, type Finding, type History, now } from "./history.ts";
import { Nemesis } from "./nemesis.ts";
import { makeReleases } from "./releases.ts";
import { Testbed } from "./testbed.ts";
import { type Profile, World } from "./world.ts";

export interface RunOptions extends Profile {
  readonly seed: number;
  readonly state: Testbed["state"];
  /** `undefined` for one round of all events. */
  readonly seconds: number | undefined;
  /** The names of the events to draw from. Default: all. */
  readonly only: readonly string[] | undefined;
  readonly interrupted: AbortSignal;
}

/** Runs the service through events, prints what has happened, and returns the names of the checks that have failed. */
export async function run(engine: "lmdb" | "etcd", directory: string, options: RunOptions): Promise<readonly string[]> {
  const { seed, only, patienceMs, state } = options;
  mkdirSync(directory);
  // A conversion rules out rolling deploys, so most runs on a cluster have none.
  chooseCode(only?.includes("change-format") ?? seed % 3 === 2, engine === "lmdb" || seed % 4 === 2);
  const releases = await makeReleases();
  const start = now();
  const clock = (at: number) => `${((at - start) / 1_000).toFixed(1).padStart(7)} s`;
  const say = (line: string) => console.log(`${clock(now())}  ${line}`);
  const history = emptyHistory();
  const trouble = (text: string) => {
    if (history.troubles.push({ at: now(), text }) <= FINDINGS_SHOWN) say(`TROUBLE ${text}`);
  };
  const parts = features.map((feature) => ({ feature, seen: feature.nothingSeen() }));
  const events = [...commonEvents, ...parts.flatMap(({ feature, seen }) => feature.events?.(seen) ?? [])].filter(
    (event) =>
      (event.engine ?? engine) === engine &&
      (state !== "memory" || !event.needsDisk) &&
      (only?.includes(event.name) ?? true),
  );
  const violations = new Map<string, readonly Finding[]>();
  const gaveUp = (error: unknown) => {
    say(`TROUBLE ${error}`);
    violations.set(RECOVERY, [...(violations.get(RECOVERY) ?? []), { at: now(), text: String(error) }]);
  };
  {
    await using etcd =
      engine === "etcd" ? await EtcdCluster.start(["a", "b", "c"], join(directory, "etcd")) : undefined;
    await using testbed = await Testbed.start({
      directory,
      releases,
      etcd,
      keepsSnapshots: seed % 2 === 0 || state !== "memory",
      state,
      patienceMs,
      trouble,
    });
    const world = new World(testbed, history, options, new Random(seed + 1));
    try {
      await testbed.recover();
      for (const { feature, seen } of parts) await feature.start(world, seen);
      await new Nemesis(world, events, seed, say).run(options.seconds, options.interrupted).catch(gaveUp);
      say("the last event is over");
      await world.stopCallers().catch(gaveUp);
      for (const { feature, seen } of parts) await feature.settle?.(world, seen);
    } catch (error) {
      gaveUp(error);
      say("the service has not settled, so the checks also name what was still under way");
    }
    await world.end();
    for (const { name, lastLines } of etcd?.members ?? [])
      writeFileSync(join(directory, `etcd-${name}.log`), lastLines.join("\n"));
  }
  writeFileSync(
    join(directory, "history.json"),
    JSON.stringify({ start, history, seen: parts.map(({ seen }) => seen) }),
  );
  for (const { feature, seen } of parts) {
    console.log(feature.summary(seen, history));
    for (const [name, check] of Object.entries(feature.checks)) {
      const findings = [...check.find(seen, history)];
      if (findings.length > 0) violations.set(name, findings);
    }
  }
  for (const [name, findings] of violations) {
    console.log(`\nVIOLATED "${name}", ${findings.length} times`);
    for (const { at, text } of findings.slice(0, FINDINGS_SHOWN))
      console.log(`${clock(at)}  after ${eventsAt(history, at)}: ${text.trim().slice(0, 1_000)}`);
  }
  console.log(`\n${engine}, seed ${seed}: ${history.events.length} events, ${violations.size} checks violated`);
  return [...violations.keys()];
}

/** The events that were under way at a time, or else the last one before it. */
function eventsAt({ events }: History, at: number): string {
  const begun = events.filter(({ from }) => from <= at);
  const names = begun.filter(({ to }) => at <= to).map(({ name }) => name);
  return names.join(" + ") || (begun.at(-1)?.name ?? "the start");
}

/** The name of the check that fails if any wait of the nemesis times out. */
const RECOVERY = "the service recovers";
const FINDINGS_SHOWN = 4;
