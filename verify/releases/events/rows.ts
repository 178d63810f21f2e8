import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { Fields } from "../history/forms.ts";
import { keyOf, records, rowOf, slotsWithin, type Table, tables } from "../history/records.ts";
import { differenceOf } from "../world/difference.ts";
import { hasGap, isTooRich, mayBeLocked } from "../world/reasons.ts";
import { Reference } from "../world/reference.ts";
import { type Check, Violation } from "../world/violation.ts";
import type { World } from "../world/world.ts";

/** The tables that only calls change. Timers and jobs add receipts at any time. */
export const STABLE_TABLES: readonly Table[] = tables.filter((table) => table !== "receipts");

export async function exportTables(world: World): Promise<void> {
  for (const table of tables) await exportRows(world, table);
}

/** Exports a table, and compares each row in the version with which it is marked. */
export async function exportRows(world: World, table: Table): Promise<void> {
  const { deployment, history } = world;
  const rows = await deployment.hawser("rows", history.tableName(table, deployment.active), "--with-version");
  if (table !== "receipts") world.log(`export ${table} -> ${typeof rows === "string" ? rows : JSON.stringify(rows)}`);
  if (typeof rows === "string") throw new Violation("confirmed refusals", `the export of ${table} fails: ${rows}`);
  if (table === "receipts") return world.receipts.check(rows);
  compareRows(world, table, rows, "right rows");
  if (table === "orders") world.exports.push(rows);
  world.checked.push("exports");
}

export function compareRows(world: World, table: Table, rows: readonly Fields[], check: Check): void {
  const expected = world.reference.rows(table);
  if (rows.length !== expected.length)
    throw new Violation(check, `${table} has ${rows.length} rows, the reference has ${expected.length}`);
  for (const [index, { $version, ...row }] of rows.entries()) {
    const difference = differenceOf(world, rowOf[table], row, expected[index] ?? {}, Number($version));
    if (difference !== undefined) throw new Violation(check, `${difference}, in ${JSON.stringify(rows[index])}`);
  }
}

/** Imports the first orders of an earlier export. */
export async function importRows(world: World): Promise<void> {
  const { deployment, history } = world;
  const rows = world.random.pick(world.exports).slice(0, 3);
  const version = Number(rows[0]?.["$version"]);
  const orders = rows.map((row) => history.read("Order", row, version));
  const file = join(world.project.folder, "import.jsonl");
  writeFileSync(file, rows.map((row) => `${JSON.stringify(row)}\n`).join(""));
  const outcome = await deployment.hawser("rows", "orders", "--put", file);
  world.log(
    `import orders of v${version} -> ${typeof outcome === "string" ? outcome : `done: ${JSON.stringify(rows)}`}`,
  );
  if (typeof outcome === "string") {
    const isLocked = mayBeLocked(world, "orders") || mayBeLocked(world, "totals");
    if (isLocked || !isImportable(world, orders, version) || wouldErase(world, orders, version)) return;
    throw new Violation("confirmed refusals", `an import fails: ${outcome}`);
  }
  const reference = new Reference(world.reference);
  for (const order of orders) reference.put("orders", order);
  world.commit(reference);
  world.checked.push(version === deployment.active ? "imports" : "converted imports");
}

/** Whether the rows lack a field of the active release, and its fallback would replace a stored value. */
function wouldErase({ history, deployment, reference }: World, orders: readonly Fields[], version: number): boolean {
  const edits = history.editsBetween("Order", version, deployment.active);
  const added = edits.filter(({ kind }) => kind === "add" || kind === "require");
  // A field that contains records must not change at all, if one of those records is incomplete.
  const parts = Object.entries(records["Order"]?.nested ?? {});
  const fields = added.flatMap(({ slot }) => [
    slot,
    ...parts.filter(([, [, record]]) => slotsWithin(record).includes(slot)).map(([field]) => field),
  ]);
  return orders.some((order) => {
    const stored = reference.get("orders", order[keyOf.orders]);
    return stored !== undefined && fields.some((field) => !isDeepStrictEqual(stored[field], order[field]));
  });
}

/** Rows of another release are accepted if a conversion and no migration lies between, and nothing is lost. */
function isImportable(
  { history, deployment: { active, code } }: World,
  orders: readonly Fields[],
  version: number,
): boolean {
  if (version === active) return true;
  if (version < history.oldest(code.release)) return false;
  if (version > code.release || orders.some((order) => isTooRich(history, "Order", order, active))) return false;
  const edits = history.editsBetween("Order", version, active);
  if (edits.some(({ kind }) => kind === "remove")) return false;
  const isConverted = edits.some(({ by }) => by === "conversion");
  return isConverted && !hasGap(history, "Order", version, active);
}
