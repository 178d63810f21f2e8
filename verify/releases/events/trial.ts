import type { Fields } from "../history/forms.ts";
import { rowOf, type Table } from "../history/records.ts";
import { differenceOf } from "../world/difference.ts";
import type { Code } from "../world/server-process.ts";
import { Violation } from "../world/violation.ts";
import type { World } from "../world/world.ts";
import { faultsOfNextRelease } from "./faulty-upgrades.ts";
import { deploy, prepareChange, switchVersion } from "./operator.ts";
import { STABLE_TABLES } from "./rows.ts";

/** Runs `--try-upgrade` beside the server, and then the real upgrade. Both must have the same verdict. */
export async function tryAndDeploy(world: World): Promise<void> {
  const { deployment, history, random } = world;
  const { active } = deployment;
  if (active === history.newest) return;
  await prepareChange(world);
  const fault = random.oneIn(3) ? random.pickIfAny(faultsOfNextRelease(world)) : undefined;
  const release = fault?.release ?? Math.min(active + random.oneOf(1, 1, 2), history.newest);
  const code: Code = { release, upgrade: random.oneOf("at-start", "manual"), ...(fault && { fault }) };
  // The handler of a finished job could run between the backup and the deploy, and so end the reason for a refusal.
  const mayDiffer = world.receipts.awaitsJob;
  const { exitCode, error, stdout } = await deployment.tryUpgrade(code);
  world.log(`--try-upgrade with ${JSON.stringify(code)} -> ${error?.text ?? stdout}`);
  if (exitCode === 0) for (const table of STABLE_TABLES) checkReport(world, table, release, stdout);
  // `deployFault` shows that the real upgrade refuses a fault.
  if (fault === undefined) {
    await deploy(world, code);
    if (deployment.code === code && deployment.active < release) await switchVersion(world);
  }
  const expected = deployment.active === release ? 0 : 1;
  if (exitCode !== expected && !(mayDiffer && exitCode === 1))
    throw new Violation("right trials", `--try-upgrade exits with ${exitCode} in place of ${expected}`);
  world.checked.push(exitCode === 0 ? "passed trials" : "failed trials");
}

/** The report has the numbers of a table's rows, and some rows as examples. */
function checkReport(world: World, table: Table, release: number, report: string): void {
  const { history, reference, deployment } = world;
  const count = reference.rows(table).length;
  const [before, after] = [deployment.active, release].map((version) => history.tableName(table, version));
  const examples = new RegExp(`^${after}: .* before, ${count} after.*\n((?:  .*\n)*)`, "m").exec(report)?.[1];
  if (examples === undefined || !new RegExp(`^${before}: ${count} rows? before`, "m").test(report))
    throw new Violation("right trials", `the report does not have ${count} rows of ${table} before and after`);
  for (const [, key = "", values = ""] of examples.matchAll(/^ {2}(\[.*)\n.*\n {4}after +(.*)$/gm)) {
    const facts = reference.get(table, JSON.parse(key).at(-1)) ?? {};
    // An example has only the values that have changed.
    const row = withValues(history.write(rowOf[table], facts, release), values);
    const difference = differenceOf(world, rowOf[table], row, facts, release);
    if (difference !== undefined) throw new Violation("right trials", `in the example ${key}, ${difference}`);
    world.checked.push("examples of trials");
  }
}

/** `values` is a text such as `price: 7, gifts."gift 0".cost: 1`. */
function withValues(row: Fields, values: string): Fields {
  const result = structuredClone(row);
  for (const [, path = "", json = ""] of values.matchAll(/((?:[\w.]|"[^"]*")+): ("[^"]*"|[^,]+)/g)) {
    const names = path.replaceAll('"', "").split(".");
    const owner = names.slice(0, -1).reduce<object>((part, name) => Reflect.get(part, name) ?? {}, result);
    Reflect.set(owner, String(names.at(-1)), JSON.parse(json));
  }
  return result;
}
