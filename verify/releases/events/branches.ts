import { join } from "node:path";
import { slotsWithin, tables, tableWith } from "../history/records.ts";
import { BRANCH } from "../service/project.ts";
import { commands, queries, STAFF } from "../service/shop.ts";
import { Callers } from "../world/callers.ts";
import type { Code } from "../world/server-process.ts";
import { Violation } from "../world/violation.ts";
import { PATIENCE_MS, type World } from "../world/world.ts";
import { describe } from "./calls.ts";
import { finishRewrite, restart, stop } from "./operator.ts";
import { randomFacts } from "./random-facts.ts";

/** Neither the server nor a client of the other branch may take its release for the active one. */
export async function switchBranch(world: World): Promise<void> {
  const { deployment, history } = world;
  const { branch } = history.plan;
  if (branch === undefined || deployment.active !== branch.release) return;
  await finishRewrite(world);
  const { slot, release, differsIn } = branch;
  if (differsIn === "unit") await callFromBranch(world, slot, release);
  // A store is refused only for the units of data that it has.
  const table = tables.find((table) => table === tableWith(slot) && world.reference.rows(table).length > 0);
  if (differsIn === "unit" && table === undefined) return;
  await stop(world);
  const code: Code = { release, upgrade: world.random.oneOf("at-start", "manual"), isOtherBranch: true };
  const error = await deployment.start(code);
  world.log(`deploy the other branch, upgrade ${code.upgrade} -> ${error?.text}`);
  if (error === undefined) throw new Violation("refused slips", `a branch with another ${differsIn} serves the store`);
  await restart(world);
  world.checked.push(`refused branches with another ${differsIn}`);
}

async function callFromBranch(world: World, slot: string, release: number): Promise<void> {
  const hasSlot = (name: string) => [name, `${name}Result`].flatMap(slotsWithin).includes(slot);
  const name = world.random.pickIfAny(Object.keys({ ...commands, ...queries }).filter(hasSlot));
  if (name === undefined) return;
  const callers = new Callers(join(world.project.folder, BRANCH), world.deployment.url);
  const args = world.history.write(name, randomFacts(world, name, release), release);
  const outcome = await callers.call({ release, user: STAFF, way: "frames" }, name, args, { timeoutMs: PATIENCE_MS });
  world.log(`a client of the other branch: ${name} -> ${describe(outcome)}`);
  if (outcome.answer !== "Outdated")
    throw new Violation("refused slips", `a client with another unit is served: ${name}`);
  world.checked.push("refused clients of a branch");
}
