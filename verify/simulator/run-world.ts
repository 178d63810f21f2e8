import { type Limits, limits } from "../../runtime/limits.ts";
import { Random } from "../shared/random.ts";
import { CallerWorld } from "./callers/world.ts";
import { ClusterWorld } from "./cluster-world.ts";
import { scheduleFaults } from "./faults.ts";
import { JobWorld } from "./jobs/world.ts";
import { RegisterWorld } from "./register-world.ts";
import { CopiedStoreWorld } from "./releases/copied-store.ts";
import { type Observer, ReleaseWorld } from "./releases/world.ts";
import { GroupWorld } from "./service/group-world.ts";
import { ServiceWorld } from "./service/world.ts";
import { SystemWorld } from "./system/world.ts";
import { START } from "./system/zones.ts";
import { Violation } from "./violation.ts";
import type { World } from "./world.ts";

/** The result of one world. */
export interface WorldResult {
  readonly seed: number;
  /** The number of calls. */
  readonly operations: number;
  /** The number of steps of the real cores. */
  readonly steps: number;
  /** The number of delivered server requests. */
  readonly serverRequests: number;
  readonly simulatedMs: number;
  /** The number of each kind of fault and of other events. */
  readonly counts: ReadonlyMap<string, number>;
  readonly violation: Error | undefined;
}

type Trace = (line: string) => void;

/**
 * Runs the worlds of a seed: that of registers, two short ones of releases and of a copied store, and that of a
 * service, which for even seeds is the world of jobs. Five seeds in ten each add one more kind: system
 * tables, callers, a cluster, consistent watches, or disks. `trace` gets every event as a line, and does not change the
 * worlds.
 */
export async function runWorld(seed: number, trace?: Trace): Promise<WorldResult> {
  const world = new RegisterWorld(seed, trace);
  const first = await run(seed, world, trace, () => {
    const observer = observerOf(world);
    new ReleaseWorld(new Random(seed ^ RELEASES), observer).run();
    new CopiedStoreWorld(new Random(seed ^ RELEASES), observer).run();
  });
  if (first.violation !== undefined) return first;
  const both = joined(first, await singleWorlds[seed % 2 === 0 ? "jobs" : "service"](seed, trace));
  const last = ({ 0: "system", 3: "cluster", 5: "callers", 7: "groups", 9: "disk" } as const)[seed % 10];
  if (both.violation !== undefined || last === undefined) return both;
  return joined(both, await singleWorlds[last](seed, trace));
}

function joined(first: WorldResult, second: WorldResult): WorldResult {
  const counts = new Map(first.counts);
  for (const [what, times] of second.counts) counts.set(what, (counts.get(what) ?? 0) + times);
  return {
    seed: first.seed,
    counts,
    operations: first.operations + second.operations,
    steps: first.steps + second.steps,
    serverRequests: first.serverRequests + second.serverRequests,
    simulatedMs: first.simulatedMs + second.simulatedMs,
    violation: second.violation,
  };
}

/** The worlds that can run without the others of their seed. */
export const singleWorlds: Readonly<
  Record<"service" | "jobs" | "system" | "callers" | "cluster" | "groups" | "disk", typeof runWorld>
> = {
  service: (seed, trace) => run(seed, new ServiceWorld(seed, trace), trace),
  jobs: runJobWorlds,
  groups: (seed, trace) => run(seed, new GroupWorld(seed, trace), trace),
  system: runSystemWorld,
  disk: runDiskWorlds,
  cluster: runClusterWorlds,
  callers: (seed, trace) => run(seed, new CallerWorld(seed, trace), trace),
};

async function runDiskWorlds(seed: number, trace?: Trace): Promise<WorldResult> {
  const world = seed % 4 === 1 ? new JobWorld(seed, trace) : new ServiceWorld(seed, trace);
  world.hasDisks = true;
  const first = await run(seed, world, trace);
  return first.violation === undefined ? joined(first, await runSystemWorld(seed, trace, true)) : first;
}

function runClusterWorlds(seed: number, trace?: Trace): Promise<WorldResult> {
  const world = new ClusterWorld(seed, trace);
  return run(seed, world, trace, () =>
    new ReleaseWorld(new Random(seed ^ RELEASES), observerOf(world), "followers").run(),
  );
}

function runJobWorlds(seed: number, trace?: Trace): Promise<WorldResult> {
  const world = new JobWorld(seed, trace);
  return run(seed, world, trace, () =>
    new ReleaseWorld(new Random(seed ^ RELEASES), observerOf(world), "new format").run(),
  );
}

function observerOf(world: World): Observer {
  return { count: (what) => world.count(what), note: (text) => world.note(text) };
}

async function runSystemWorld(seed: number, trace?: Trace, hasDisk = false): Promise<WorldResult> {
  const counts = new Map<string, number>();
  const observer: Observer = {
    count: (what) => void counts.set(what, (counts.get(what) ?? 0) + 1),
    note: (text) => trace?.(text()),
  };
  const world = new SystemWorld(seed, observer, hasDisk);
  const violation = await violationOf(() => world.run(), trace);
  const [steps, simulatedMs] = [world.log.length, world.nowMs - START];
  return { seed, operations: steps, steps, serverRequests: 0, counts, violation, simulatedMs };
}

/** Runs a world with its lowered limits, and then `afterwards` with the usual limits. */
async function run(
  seed: number,
  world: World,
  trace: Trace | undefined,
  afterwards?: () => void,
): Promise<WorldResult> {
  const restoreLimits = lowerLimits(world.profile.limits);
  const violation = await violationOf(async () => {
    await world.run(scheduleFaults);
    restoreLimits();
    afterwards?.();
  }, trace);
  restoreLimits();
  const { operations, steps, serverRequests, counts } = world;
  return { seed, operations, steps, serverRequests, counts, violation, simulatedMs: world.nowMs };
}

async function violationOf(runAll: () => Promise<void>, trace: Trace | undefined): Promise<Error | undefined> {
  const { stackTraceLimit } = Error;
  // Rejections are errors, whose stack traces would take most of the time. They are only needed for a trace.
  if (trace === undefined) Error.stackTraceLimit = 0;
  try {
    await runAll();
    return undefined;
  } catch (error) {
    // An error from a core is a violation too, because a core must never throw for an outside event.
    return error instanceof Error ? error : new Violation("no internal error", String(error));
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/** Lowers limits for a short world, and returns a function that restores them. */
function lowerLimits(lowered: Partial<Limits>): () => void {
  const before = { ...limits };
  Object.assign(limits, lowered);
  return () => Object.assign(limits, before);
}

/** Separates the random numbers for the worlds of releases and copies from all others. */
const RELEASES = 0x2e1;
