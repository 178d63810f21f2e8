import type { Database, RowGuard } from "../tables/database.ts";
import type { TreeKey } from "../tables/keys.ts";
import type { RowText } from "../tables/row-text.ts";
import type { StoredTable } from "../tables/stored-table.ts";
import type { Findings } from "../upgrades/findings.ts";
import { ACCEPT_LOSS, fitOf, lostInPut, type RowTarget, rowName } from "../upgrades/row-fit.ts";

/**
 * Finds the stored values that the handlers `changed` drop in a rollback. Their rows are written in the older version, so the
 * later check of all rows no longer sees those values. `migrated` names the tables whose steps keep and check them.
 */
export function changedGuard(
  { definition }: Database,
  target: RowTarget,
  migrated: ReadonlySet<string>,
  findings: Findings,
): RowGuard {
  const change = { from: target.from, to: target.version, isMoved: false };
  const wouldLose = (table: StoredTable, old: RowText) => typeof fitOf(table, old, target) === "string";
  // A handler moves a row by a deletion and a put, in either order.
  const deletedFrom = new Set<StoredTable>();
  const lossesIfMoved = new Map<StoredTable, () => void>();
  // A total can pass through its fallback, when a handler subtracts the old row and then adds the new one.
  const replaced = new Map<StoredTable, Set<TreeKey>>();
  return {
    read() {},
    put(table, key, old, text, given) {
      const { name } = table.definition;
      if (migrated.has(name)) return;
      if (old !== undefined && wouldLose(table, old)) replaced.set(table, (replaced.get(table) ?? new Set()).add(key));
      const field = lostInPut(definition, table, given, text, change);
      if (field === undefined) return;
      const loss = `a handler in changed writes ${rowName(table, given)}, whose ${field} would be lost`;
      const report = () => findings.add(`dropped ${name}`, () => `${loss}; ${ACCEPT_LOSS}`);
      // These handlers are written for the newer version. A value that they only compute now was never stored.
      if (deletedFrom.has(table) || replaced.get(table)?.has(key)) report();
      else lossesIfMoved.set(table, report);
    },
    delete(table, old) {
      if (deletedFrom.has(table) || !wouldLose(table, old)) return;
      deletedFrom.add(table);
      lossesIfMoved.get(table)?.();
    },
  };
}
