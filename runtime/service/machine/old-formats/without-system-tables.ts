/** Before format 6 of the log, a service had system tables only from the version in its schema's `systemTables.since`. */
import { hasCommonRules } from "../../../protocol/replicated/format-features.ts";
import type { ApplyContext } from "../../../protocol/replicated/state-machine.ts";
import type { WithSystemCalls } from "../../../protocol/replicated/system-calls.ts";
import { ownError } from "../../../protocol/shared/own-errors.ts";
import type { ActiveVersion } from "../snapshots/snapshot-facts.ts";
import type { Database } from "../tables/database.ts";

export function systemTablesSince({ formerKeys }: Database): number {
  return formerKeys.systemTablesSince ?? Number.POSITIVE_INFINITY;
}

/** Whether a call is in an entry in whose format a version, by default the active one, has no system tables. */
export function predatesSystemTables(
  database: Database,
  context: ApplyContext & Partial<WithSystemCalls>,
  version: number = context.version,
): boolean {
  if (version >= systemTablesSince(database)) return false;
  return context.system !== undefined && !hasCommonRules(context.system.logFormat());
}

/** Throws if the running call cannot use `what`, because it has no system tables. */
export function requireSystemTables(database: Database, context: ApplyContext, what: string): void {
  if (!predatesSystemTables(database, context)) return;
  const since = database.formerKeys.systemTablesSince;
  // A handler may have stored the released wording, so only the log gets the present advice.
  const released =
    since === undefined
      ? `${what} needs systemTables in the schema`
      : `${what} needs version ${since}, and version ${context.version} is in force`;
  const advice = `${what} needs format 6 of the log, and so this release of hawser on all members`;
  throw ownError(new TypeError(released), advice);
}

/** Whether a snapshot must have no catalog, because a member of 0.5.0 without system tables would refuse it. */
export function omitsCatalog(database: Database, { service, logFormat }: ActiveVersion): boolean {
  // A wrapper of the service may not pass the format on. All formats can read a snapshot without a catalog.
  if (logFormat !== undefined && hasCommonRules(logFormat)) return false;
  return service < systemTablesSince(database) && database.system.isEmpty;
}

/** Says why the entries after a snapshot would replay differently with this schema's `systemTables`, if they would. */
export function changedKeyProblem(database: Database, version: ActiveVersion, hasCatalog: boolean): string | undefined {
  if (version.logFormat === undefined || hasCommonRules(version.logFormat)) return undefined;
  const since = systemTablesSince(database);
  const problem = `systemTables.since is ${since}, but this store has run version ${version.service}`;
  const advice = "the key only says how a log before format 6 was written, so leave it as it was";
  if (!hasCatalog) return version.service >= since ? `${problem} without system tables: ${advice}` : undefined;
  return omitsCatalog(database, version) ? `${problem} with system tables: ${advice}` : undefined;
}
