import { Violation } from "../world/violation.ts";
import type { World } from "../world/world.ts";
import { compareRows, STABLE_TABLES } from "./rows.ts";

/** The state from before the last change of version must have the reference's rows, which no such change alters. */
export async function checkKeptState(world: World, from: number): Promise<void> {
  const { deployment, history } = world;
  const place = deployment.newestKeptState(from);
  if (place === undefined) throw new Violation("kept states", `no state of version ${from} is kept`);
  for (const table of STABLE_TABLES) {
    const rows = await deployment.rowsIn(place, history.tableName(table, from));
    if (typeof rows === "string") throw new Violation("kept states", `${table} cannot be read: ${rows}`);
    compareRows(world, table, rows, "kept states");
  }
  world.checked.push("kept states");
}
