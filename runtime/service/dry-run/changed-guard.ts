import type { Database, RowGuard } from "../tables/database.ts";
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
  return {
    read() {},
    put(table, _, old, text, given) {
      const { name } = table.definition;
      const field = migrated.has(name) ? undefined : lostInPut(definition, table, given, text, change);
      if (field === undefined) return;
      const loss = `a handler in changed writes ${rowName(table, given)}, whose ${field} would be lost`;
      const report = () => findings.add(`dropped ${name}`, () => `${loss}; ${ACCEPT_LOSS}`);
      // These handlers are written for the newer version. A value that they only compute now was never stored.
      if (deletedFrom.has(table) || (old !== undefined && wouldLose(table, old))) report();
      else lossesIfMoved.set(table, report);
    },
    delete(table, old) {
      if (deletedFrom.has(table) || !wouldLose(table, old)) return;
      deletedFrom.add(table);
      lossesIfMoved.get(table)?.();
    },
  };
}
