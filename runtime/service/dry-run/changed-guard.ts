import type { Database, RowGuard } from "../tables/database.ts";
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
  return {
    read() {},
    put(table, _, old, text, given) {
      const { name } = table.definition;
      // These handlers are written for the newer version. A value that they only compute now was never stored.
      if (old === undefined || migrated.has(name) || typeof fitOf(table, old, target) !== "string") return;
      const field = lostInPut(definition, table, given, text, change);
      if (field === undefined) return;
      const loss = () => `a handler in changed writes ${rowName(table, given)}, whose ${field} would be lost`;
      findings.add(`dropped ${name}`, () => `${loss()}; ${ACCEPT_LOSS}`);
    },
  };
}
