import { freePorts } from "../../examples/free-ports.ts";
import { Random, seedFor } from "../shared/random.ts";
import { checkedCall } from "./events/calls.ts";
import { type Event, events } from "./events/index.ts";
import { deploy, finishRewrite, restart, stop } from "./events/operator.ts";
import { randomFacts } from "./events/random-facts.ts";
import { exportRows, exportTables } from "./events/rows.ts";
import { workByFrames } from "./events/workers.ts";
import { History, type Plan } from "./history/history.ts";
import { Project } from "./service/project.ts";
import { CUSTOMERS, STAFF } from "./service/shop.ts";
import { ServerProcess } from "./world/server-process.ts";
import { eventually, World } from "./world/world.ts";

export interface RunOptions {
  /** The checkout of hawser under test. */
  readonly sources: string;
  readonly plan: Plan;
  readonly seed: number;
  /** The numbers of the worlds. They share the history's generated code. */
  readonly worlds: readonly number[];
  readonly steps: number;
  readonly isOnDisk?: boolean | undefined;
  /** The names of the events. Default: all. */
  readonly only?: readonly string[] | undefined;
}

export interface WorldResult {
  /** 0 for a violation of the tools, before any world. */
  readonly number: number;
  readonly checked: readonly string[];
  readonly trace: readonly string[];
  /** The first violation, which ends the world. */
  readonly error: Error | undefined;
}

/** Releases a history, and runs worlds on it. Throws a `Violation` if hawser refuses one of its schemas. */
export async function* runWorlds(options: RunOptions): AsyncGenerator<WorldResult> {
  const project = new Project(new History(options.plan), options.sources);
  const server = new ServerProcess(options.isOnDisk === true);
  try {
    await project.releaseAll();
    for (const error of project.violations) yield { number: 0, checked: [], trace: [], error };
    for (const number of options.worlds) {
      const world = new World(project, server, await freePorts(2));
      const seeds = new Random(seedFor(options.seed, `world ${number}`));
      const error = await runWorld(world, seeds, options).catch((thrown: Error) => thrown);
      await world.closePage();
      if (error !== undefined) await server.kill();
      yield { number, checked: [...project.checked.splice(0), ...world.checked], trace: world.trace, error };
    }
  } finally {
    await server.kill();
    project.remove();
  }
}

async function runWorld(
  world: World,
  seeds: Random,
  { steps, only = Object.keys(events) }: RunOptions,
): Promise<undefined> {
  const { deployment } = world;
  const chosen = only.flatMap((name) => events[name] ?? []);
  world.random = new Random(seeds.below(2 ** 32));
  await openShop(world);
  let formerVersion = 1;
  for (let step = 0; step < steps; step++) {
    world.random = new Random(seeds.below(2 ** 32));
    const event = drawEvent(world.random, chosen, deployment.active !== formerVersion);
    formerVersion = deployment.active;
    await event.run(world);
    if (deployment.rewritingFrom !== undefined) await deployment.send({ type: "status" });
  }
  await closeShop(world);
}

function drawEvent(random: Random, chosen: readonly Event[], isAfterChange: boolean): Event {
  const weightOf = ({ weight, weightAfterChange = weight }: Event) => (isAfterChange ? weightAfterChange : weight);
  return random.pick(chosen.flatMap((event) => Array<Event>(weightOf(event)).fill(event)));
}

/** Starts release 1, and gives every table rows. */
async function openShop(world: World): Promise<void> {
  await restart(world);
  for (let id = 1; id <= FIRST_ORDERS; id++) {
    const user = world.random.pick([STAFF, ...CUSTOMERS]);
    await checkedCall(world, { release: 1, user, way: "json" }, "Place", { ...randomFacts(world, "Place", 1), id });
  }
  for (const [user, cents] of Object.entries({ ada: 0, eve: 300 }))
    await checkedCall(world, { release: 1, user: STAFF, way: "json" }, "Suspend", { user, cents });
  await exportRows(world, "orders");
}

/** Whatever has happened, all jobs must end, and the store must reach the newest release with the reference's rows. */
async function closeShop(world: World): Promise<void> {
  const { deployment, receipts } = world;
  await world.closePage();
  for (let release = deployment.active; release <= world.history.newest; release++) {
    if (deployment.code.release !== release) await deploy(world, { release, upgrade: "at-start" });
    // No job is left, so only a lasting obstacle remains, such as a stored answer of a retired release.
    if (deployment.active < release) break;
    await finishRewrite(world);
    await workByFrames(world, release);
    await eventually("right events", async () => {
      await exportRows(world, "receipts");
      return receipts.owed.length === 0 ? undefined : `these handlers never run: ${receipts.owed.join(", ")}`;
    });
    await exportTables(world);
  }
  await stop(world);
}

const FIRST_ORDERS = 12;
