import { existsIn } from "../definition.ts";
import type { ServiceCode } from "../service-code.ts";
import type { Transactions } from "../transactions/transactions.ts";
import { migrationStepsOf, versionsBetween } from "./migration-steps.ts";

/** The problems that block a version change, whatever the rows contain. */
export function changeProblems({ code, database, system }: Transactions, from: number, to: number): readonly string[] {
  if (system.migrations.isPassing || database.keepsOrder)
    return [
      `the migration to version ${from} has not ended: let code that supports that version (oldestVersion, or upgrade: "manual") run until it has, or repeat --roll-back if that has begun it`,
    ];
  // Old rows of a removed table must be gone first. Commands have changed their copies since, so a deleted row would
  // reappear.
  const versions = [
    code.schemaVersionOf(to),
    ...migrationStepsOf(code, from, to).flatMap((migrationStep) => [migrationStep.from, migrationStep.to]),
  ];
  const outdated = database.stored.find(
    ({ definition, bytes }) =>
      bytes > 0 &&
      !existsIn(code.schemaVersionOf(from), definition) &&
      versions.some((one) => existsIn(one, definition)),
  );
  if (outdated !== undefined && system.migrations.present !== undefined) {
    const { name } = outdated.definition;
    return [`the change to version ${from} has not yet deleted the old rows of ${name}: wait for versionComplete`];
  }
  // The change would delete the rest of that log in one entry.
  if (database.isOnDisk && system.tables.undoLog.stored.bytes > UNDO_BYTES_MAX)
    return [`the change to version ${from} has not yet deleted its undo log: run its code until versionComplete`];
  return to > from ? [] : versionsBetween(code.handlers.migrations, from, to).flatMap((one) => missingDowns(code, one));
}

function missingDowns({ handlers, definition }: ServiceCode, version: number): readonly string[] {
  if (handlers.migrations?.[version]?.down !== undefined) return [];
  const plan = definition.migrationPlans?.releases.find(({ release }) => release === version);
  if (plan === undefined)
    return [
      `migrations.${version} cannot be rolled back: write its down, which may be {} if the rows can stay as they are`,
    ];
  return plan.withoutDown.map(({ name, isDropped }) => {
    const advice = isDropped
      ? "use a build from before it was deleted from the schema"
      : "write it as { up, down }, with an empty down() {} if it has no rows to change";
    return `migrations.${name} cannot be rolled back: ${advice}`;
  });
}

const UNDO_BYTES_MAX = 4 * 2 ** 20;
