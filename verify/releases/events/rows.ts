import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Fields } from "../history/forms.ts";
import { mapSlots } from "../history/history.ts";
import { rowOf, type Table } from "../history/records.ts";
import { differenceOf } from "../world/difference.ts";
import { hasGap, mayBeLocked } from "../world/reasons.ts";
import { Reference } from "../world/reference.ts";
import { Violation } from "../world/violation.ts";
import type { World } from "../world/world.ts";

/** Exports a table, and compares each row in the version with which it is marked. */
export async function exportRows(world: World, table: Table): Promise<void> {
  const { deployment, history } = world;
  const rows = await deployment.rows(history.tableName(table, deployment.active), "--with-version");
  if (table !== "receipts") world.log(`export ${table} -> ${typeof rows === "string" ? rows : JSON.stringify(rows)}`);
  if (typeof rows === "string") {
    if (mayBeLocked(world, table)) return;
    throw new Violation("confirmed refusals", `the export of ${table} fails: ${rows}`);
  }
  if (table === "receipts") return world.receipts.check(rows);
  const expected = world.reference.rows(table);
  if (rows.length !== expected.length)
    throw new Violation("right rows", `${table} has ${rows.length} rows, the reference has ${expected.length}`);
  for (const [index, { $version, ...row }] of rows.entries()) {
    const version = Number($version);
    const found = inShapeOf(world, rowOf[table], row, version, deployment.code.release);
    const difference = differenceOf(world, rowOf[table], found, expected[index] ?? {}, version);
    if (difference !== undefined) throw new Violation("right rows", `${difference}, in ${JSON.stringify(rows[index])}`);
  }
  if (table === "orders") world.exports.push({ code: deployment.code.release, rows });
  world.checked.push("exports");
}

/** Before a manual upgrade, an export may have the fields of the code's release. */
function inShapeOf({ history }: World, record: string, row: Fields, version: number, code: number): Fields {
  if (version === code) return row;
  return mapSlots(record, row, (slot, fields) => {
    const form = history.form(slot, version);
    const own = Object.entries(fields).filter(([name]) => name in form.fields);
    return own.length > 0 ? Object.fromEntries(own) : form.write(history.form(slot, code).read(fields));
  });
}

/** Imports the first orders of an earlier export. */
export async function importRows(world: World): Promise<void> {
  const { deployment, history } = world;
  const exported = world.random.pick(world.exports);
  const rows = exported.rows.slice(0, 3);
  const version = Number(rows[0]?.["$version"]);
  const file = join(world.project.folder, "import.jsonl");
  writeFileSync(file, rows.map((row) => `${JSON.stringify(row)}\n`).join(""));
  const outcome = await deployment.rows("orders", "--put", file);
  world.log(
    `import orders of v${version} -> ${typeof outcome === "string" ? outcome : `done: ${JSON.stringify(rows)}`}`,
  );
  if (typeof outcome === "string") {
    const isLocked = mayBeLocked(world, "orders") || mayBeLocked(world, "totals");
    if (isLocked || !isImportable(world, version, exported.code)) return;
    throw new Violation("confirmed refusals", `an import fails: ${outcome}`);
  }
  const reference = new Reference(world.reference);
  for (const row of rows)
    reference.put("orders", history.read("Order", inShapeOf(world, "Order", row, version, exported.code), version));
  world.commit(reference);
  world.checked.push(version === deployment.active ? "imports" : "converted imports");
}

function isImportable({ history, deployment: { active, code } }: World, version: number, exporter: number): boolean {
  if (exporter > code.release) return false;
  if (version >= active) return version === active;
  const isConverted = history.editsBetween("Order", version, active).some(({ by }) => by === "conversion");
  return isConverted && !hasGap(history, "Order", version, active);
}
