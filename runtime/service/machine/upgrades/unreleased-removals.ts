import { existsIn, type ServiceDefinition } from "../definition.ts";
import type { Database } from "../tables/database.ts";
import { fieldsLost } from "./lost-fields.ts";
import type { RowTarget } from "./row-fit.ts";

/**
 * Lists what an upgrade to the newest version, a draft, would remove from tables that have rows. Only `hawser release` asks
 * whether a removal is meant, so nobody has agreed to these.
 */
export function unreleasedRemovals(
  definition: ServiceDefinition,
  database: Database,
  { from, version, acceptsLoss }: RowTarget,
): readonly string[] {
  const released = definition.versions.at(-2);
  if (acceptsLoss || released === undefined || from > released || version <= released) return [];
  const removed = database.stored.flatMap(({ definition: table, bytes }) => {
    if (bytes === 0 || !existsIn(released, table)) return [];
    if (!existsIn(version, table)) return [`the table ${table.name}`];
    return fieldsLost(definition, table, version, [released]).map((field) => `values of ${table.name}.${field}`);
  });
  if (removed.length === 0) return [];
  return [
    `a change that is not released would remove ${removed.join(", ")}: take it back, or run hawser release and generate the code again`,
  ];
}
