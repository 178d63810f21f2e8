import { existsIn } from "../definition.ts";
import type { ServiceCode } from "../service-code.ts";
import type { Transactions } from "../transactions/transactions.ts";
import { plansBetween, skippedTables } from "../unfilled/plans.ts";
import { migrationStepsOf, versionsBetween } from "./migration-steps.ts";
import type { SystemRules } from "./system-rules.ts";

/** The problems that block a version change, whatever the rows contain. */
export function changeProblems({ code, database, system }: Transactions, from: number, to: number): readonly string[] {
  if (system?.migrations.isPassing || database.keepsOrder)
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
  if (outdated !== undefined && system?.migrations.present !== undefined) {
    const { name } = outdated.definition;
    return [`the change to version ${from} has not yet deleted the old rows of ${name}: wait for versionComplete`];
  }
  // The change would delete the rest of that log in one entry.
  if (database.isOnDisk && (system?.tables.undoLog.stored.bytes ?? 0) > UNDO_BYTES_MAX)
    return [`the change to version ${from} has not yet deleted its undo log: run its code until versionComplete`];
  const conflict = database.sums.bytes > 0 ? skipConflict(code, from, to) : undefined;
  if (conflict !== undefined) return [conflict];
  const { migrations } = code.handlers;
  return versionsBetween(migrations, from, to).flatMap((version) =>
    to > from || migrations?.[version]?.down !== undefined
      ? []
      : [
          `migrations.${version} cannot be rolled back: write its down, which may be {} if the rows can stay as they are`,
        ],
  );
}

/** A handler `changed` is skipped for a whole change of version, so it would also miss the steps of other releases. */
function skipConflict(code: ServiceCode, from: number, to: number): string | undefined {
  const plans = plansBetween(code.definition.migrationPlans, from, to);
  for (const skipped of skippedTables(plans).filter((name) => code.handlers.changed?.[name] !== undefined)) {
    const missed = migrationStepsOf(code, from, to).find(({ version, table }) => {
      const plan = plans.find(({ release }) => release === version);
      return plan?.changed.get(skipped) !== "skip" && (table.name === skipped || plan?.writesOthers);
    });
    if (missed !== undefined)
      return `changed.${skipped} may need to see ${missed.name}, and a migration of another release skips it: deploy one release at a time`;
  }
  return undefined;
}

/** Lists the system rows that a version without system tables cannot store. */
export function rowsLeftIn({ tables, since, isStalled }: SystemRules): readonly string[] {
  const { failedJobs, failedTimers, lines, repeatingTimers } = tables.figures;
  const counts = {
    "failed jobs": failedJobs,
    // A stalled migration ends with the rollback that cancels it.
    "failed timers": failedTimers - (isStalled ? 1 : 0),
    "ordered queues of jobs": lines,
    "custom keys of jobs": lines === 0 ? tables.jobDetails.size : 0,
    "repeating timers": repeatingTimers,
  };
  const left = Object.entries(counts).flatMap(([what, count]) => (count > 0 ? [`${what} (${count})`] : []));
  if (left.length === 0) return [];
  const advice = "wait for their end, or cancel them with hawser jobs and hawser timers";
  return [`only versions from ${since} on can hold ${left.join(", ")}: ${advice}`];
}

const UNDO_BYTES_MAX = 4 * 2 ** 20;
