import { existsIn, isConverted, type ServiceDefinition } from "../../runtime/service/machine/definition.ts";
import { documentOf } from "./schema-changes.ts";

/** What becomes of the migrations that a save has added to a release which the store has run already. */
export interface LateMigrations {
  /** The tables whose rows go back to the previous release. If there are any, the server repeats the upgrade. */
  readonly rewoundTables: readonly string[];
  /** Why the migrations cannot run, and how to keep the rows. */
  readonly problem?: string;
}

export function lateMigrations(from: ServiceDefinition, to: ServiceDefinition, version: number): LateMigrations {
  const migrationsOf = (definition: ServiceDefinition) =>
    Object.entries(documentOf(definition).shortForm?.migrations ?? {}).filter(([, { since }]) => since === version);
  const applied = migrationsOf(from).map(([name]) => name);
  const added = migrationsOf(to).filter(([name]) => !applied.includes(name));
  if (added.length === 0) return { rewoundTables: [] };
  const refused = (reason: string, advice = RELEASE_FIRST): LateMigrations => ({
    rewoundTables: [],
    problem: `the migration ${added.map(([name]) => name).join(" and ")} cannot run, because ${reason}. ${advice}`,
  });
  if (!to.versions.includes(version - 1)) return refused("the schema has no earlier release");
  if (applied.length > 0) return refused(`${applied.join(" and ")} has changed the rows of this release already`);
  if (to.migrationPlans?.runsPrevious)
    return refused('the service has upgrade: "manual"', "Save once without that option");
  const migrated = added.map(([, { table }]) => table);
  const dropped = from.tables.find(({ name, removed }) => migrated.includes(name) && removed === version);
  if (dropped !== undefined)
    return refused(
      `an earlier save has dropped ${dropped.name}`,
      "Put the table back, import its rows from .hawser/previous-N, and then remove it in one save with the migration",
    );
  // A migration may also read what its release removes from other tables.
  const losesField = (message: string) =>
    to.removedFields?.row?.[message]?.some(([, removed]) => removed === version) &&
    !isConverted(to, "row", message, version - 1, version);
  const rewound = to.tables.filter(
    (table) =>
      existsIn(version - 1, table) &&
      (migrated.includes(table.name) || table.removed === version || losesField(table.message)),
  );
  return { rewoundTables: rewound.map(({ name }) => name) };
}

const RELEASE_FIRST = "To keep the rows, take this edit back, run hawser release, and make the edit again";
