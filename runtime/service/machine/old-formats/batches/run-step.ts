import { systemCallsOf } from "../../../../protocol/replicated/system-calls.ts";
import { stepFailureStart } from "../../../../protocol/shared/old-protocols/error-texts.ts";
import { textOfThrown } from "../../../../protocol/shared/thrown-text.ts";
import { type PutListener, StepGuard } from "../../build/step-guard.ts";
import { existsIn } from "../../definition.ts";
import type { Context } from "../../service-code.ts";
import type { StepDefinition } from "../../system/migration-steps.ts";
import type { TreeKey } from "../../tables/keys.ts";
import type { StoredTable } from "../../tables/stored-table.ts";
import type { Transactor } from "../../transactions/transactor.ts";
import { rowName } from "../../upgrades/row-fit.ts";
import { laterStep, rowVersionsAt } from "./migrated-rows.ts";

/** Calls a migration step with one row. Throws if the step throws, or if it would lose a row. */
export function runStep(
  calls: Transactor,
  migrationStep: StepDefinition,
  key: TreeKey,
  own: Context,
  onPut: PutListener,
): void {
  const { database, schemaVersion, context } = calls;
  const { definition } = database;
  const table = database.tableTagged(migrationStep.table.tag) as StoredTable;
  const text = table.rows.get(key);
  if (text === undefined) return;
  const guard = new StepGuard(table, key, text, onPut);
  database.guard = guard;
  database.rowVersions = rowVersionsAt(definition, { migrationStep, after: key, isWriter: true });
  // Jobs and timers of an older version may still be pending. After a rollback, older code must be able to read them.
  if (migrationStep.to < schemaVersion && definition.versions.includes(migrationStep.to))
    calls.schemaVersion = migrationStep.to;
  try {
    const id = systemCallsOf(context).nextId();
    calls.call(migrationStep.handler, table.decode(text), { ...own, id, version: migrationStep.active });
    const isLastChance =
      !existsIn(schemaVersion, migrationStep.table) && laterStep(migrationStep, migrationStep.table) === undefined;
    if (!guard.hasPut && isLastChance && table.rows.get(key) !== undefined)
      throw new Error("the row would be lost with its table: put a copy into another table, or delete it");
  } catch (cause) {
    const start = stepFailureStart(migrationStep.name, rowName(table, table.decode(text)));
    throw new Error(start + textOfThrown(cause), { cause });
  } finally {
    database.guard = undefined;
    database.rowVersions = rowVersionsAt(definition, { migrationStep, after: key, isWriter: false });
    calls.schemaVersion = schemaVersion;
  }
}
