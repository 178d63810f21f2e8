import { systemCallsOf } from "../../protocol/replicated/system-calls.ts";
import { stepFailureStart } from "../../protocol/shared/old-protocols/error-texts.ts";
import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import { existsIn } from "../definition.ts";
import type { Context } from "../service-code.ts";
import type { RowGuard } from "../tables/database.ts";
import type { TreeKey } from "../tables/keys.ts";
import type { RowText } from "../tables/row-text.ts";
import type { Row, StoredTable } from "../tables/stored-table.ts";
import type { Transactor } from "../transactions/transactor.ts";
import { rowName } from "../upgrades/row-fit.ts";
import { laterStep, rowVersionsAt } from "./migrated-rows.ts";
import type { StepDefinition } from "./migration-steps.ts";

/** Called with each row that a migration step is about to write. */
export type PutListener = (table: StoredTable, key: TreeKey, text: RowText, given: Row) => void;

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

/** Observes the call of a migration step for one row. */
class StepGuard implements RowGuard {
  hasPut = false;
  readonly #table: StoredTable;
  readonly #key: TreeKey;
  /** The rows that the step has read or written. Most steps replace no row, so the set is made only when one does. */
  readonly #listed: RowText[];
  #seen: Set<RowText> | undefined;
  readonly #onPut: PutListener;

  constructor(table: StoredTable, key: TreeKey, text: RowText, onPut: PutListener) {
    this.#table = table;
    this.#key = key;
    this.#listed = [text];
    this.#onPut = onPut;
  }

  read(text: RowText): void {
    if (this.#seen !== undefined) this.#seen.add(text);
    // A step that reads the same rows again and again must not fill the heap.
    else if (this.#listed.push(text) > LISTED_MAX) this.#seen = new Set(this.#listed);
  }

  put(table: StoredTable, key: TreeKey, old: RowText | undefined, text: RowText, given: Row): void {
    // The step would be called again with a row that has a later key.
    if (table === this.#table && key !== this.#key)
      throw new Error("it puts a row with another key into the same table: a new key needs a new table");
    if (old !== undefined && !this.#hasSeen(old)) {
      const advice = "give the rows different keys, or call has() or get() before a put that is meant to replace a row";
      throw new Error(`it replaces ${rowName(table, table.decode(old))}, which would be lost: ${advice}`);
    }
    this.#onPut(table, key, text, given);
    this.read(text);
    this.hasPut = true;
  }

  #hasSeen(text: RowText): boolean {
    this.#seen ??= new Set(this.#listed);
    return this.#seen.has(text);
  }
}

const LISTED_MAX = 16;
