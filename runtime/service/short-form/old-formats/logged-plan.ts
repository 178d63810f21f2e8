/**
 * hawser 0.4.0 guessed from the number of a migration's parameters which tables it fills. The guess decided which calls in
 * the log were refused, so the releases before `guardedSince` must still apply their entries by it.
 */
import type { ReleasePlan } from "../../unfilled/plans.ts";
import type { OwnMigration } from "../migration-steps.ts";

/** Narrows a plan to the tables that 0.4.0 has guarded. `changed` has the service's handlers of that name. */
export function planInOldLogs(plan: ReleasePlan, migrations: readonly OwnMigration[], changed: object): ReleasePlan {
  const guardsAll =
    plan.movesRows || migrations.some(({ up, table }) => up !== undefined && (up.length !== 1 || table in changed));
  const isGuarded = (name: string) => guardsAll || migrations.some(({ table }) => table === name);
  return { ...plan, hasVersionChanged: false, tables: new Map([...plan.tables].filter(([name]) => isGuarded(name))) };
}
