import { pageOf } from "../../state/layers/layered-tree.ts";
import { isConverted } from "../definition.ts";
import type { Database } from "../tables/database.ts";
import type { StoredTable } from "../tables/stored-table.ts";
import { fitOf, type RowTarget } from "../upgrades/row-fit.ts";
import { BATCH_ITEMS } from "./background-checks.ts";

export interface TablesToCheck {
  readonly checked: readonly StoredTable[];
  /** An estimate of the bytes by which the other tables grow. */
  readonly uncheckedGrowth: number;
}

/**
 * Chooses the tables whose rows a dry run reads. A default deploy serves only after its dry run, so on disk it leaves out
 * each table whose rows all fit according to the schema.
 */
export function tablesToCheck(database: Database, tables: readonly StoredTable[], target: RowTarget): TablesToCheck {
  const checked: StoredTable[] = [];
  let uncheckedGrowth = 0;
  for (const table of tables) {
    const growth = database.isOnDisk ? growthIfAllFit(database, table, target) : undefined;
    if (growth === undefined) checked.push(table);
    else uncheckedGrowth += growth;
  }
  return { checked, uncheckedGrowth };
}

/** Returns `undefined` if only the rows can tell whether they fit. */
function growthIfAllFit({ definition }: Database, table: StoredTable, target: RowTarget): number | undefined {
  const { from, version } = target;
  const { changedIn = definition.versions, extendedIn = [], message } = table.definition;
  const versions = [from, version, ...table.versions.counts.keys()];
  const oldest = Math.min(...versions);
  const newest = Math.max(...versions);
  const becomesUnique = table.uniques.some((unique) => unique.holdsIn(version) && !unique.holdsIn(from));
  if (becomesUnique || isConverted(definition, "row", message, oldest)) return undefined;
  const changes = changedIn.filter((changed) => oldest < changed && changed <= newest);
  if (changes.length === 0) return 0;
  const onlyAdds = version === newest && changes.every((changed) => extendedIn.includes(changed));
  return onlyAdds && table.rows.tree.size > BATCH_ITEMS ? sampledGrowth(table, target) : undefined;
}

function sampledGrowth(table: StoredTable, target: RowTarget): number | undefined {
  const { tree } = table.rows;
  const sample = pageOf(tree, {}, BATCH_ITEMS);
  let growth = 0;
  for (const [, text] of sample) {
    const fit = fitOf(table, text, target);
    if (typeof fit === "string") return undefined;
    growth += fit;
  }
  return Math.ceil((growth * tree.size) / sample.length);
}
