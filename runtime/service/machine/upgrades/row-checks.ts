/** What a leader checks of the rows before it changes the version. */
import { pageOf } from "../../../storage/state/layers/layered-tree.ts";
import { inBatches, type SlicedTask } from "../build/sliced-task.ts";
import { existsIn, isConverted } from "../definition.ts";
import type { Database } from "../tables/database.ts";
import { bytesOf } from "../tables/row-text.ts";
import type { StoredTable } from "../tables/stored-table.ts";
import type { Findings } from "./findings.ts";
import { fitOf, misfitOf, type RowTarget, storedRowName } from "./row-fit.ts";

/** Finds the rows of which the conversions up to a version would lose a part. */
export function* checkRounding({ definition, stored }: Database, version: number, findings: Findings): SlicedTask {
  for (const table of stored) {
    const { name, message } = table.definition;
    const awaitsConversion = (stored: number) => isConverted(definition, "row", message, stored, version);
    if (!existsIn(version, table.definition) || ![...table.versions.counts.keys()].some(awaitsConversion)) continue;
    yield* inBatches(table.rows.tree.walk(), ([, text]) => {
      const problem = table.codec.rounding?.(bytesOf(text));
      if (problem === undefined) return;
      findings.add(
        name,
        () => `${storedRowName(table, text)} does not fit version ${version} of the schema: ${problem}`,
      );
    });
  }
}

/** Finds the rows that the background could not rewrite in the target's version. Returns by how many bytes they will grow. */
export function* checkFit(
  database: Database,
  table: StoredTable,
  target: RowTarget,
  findings: Findings,
): SlicedTask<number> {
  const known = growthIfAllFit(database, table, target);
  if (known !== undefined) return known;
  let growth = 0;
  yield* inBatches(table.rows.tree.walk(), ([, text]) => {
    const fit = fitOf(table, text, target);
    const problem = misfitOf(table, text, fit, target);
    if (problem !== undefined) findings.add(table.definition.name, problem);
    if (typeof fit === "number") growth += fit;
  });
  return growth;
}

/** Commands wait during the checks, so the schema answers if it can. Returns `undefined` if only the rows can tell. */
function growthIfAllFit({ definition }: Database, table: StoredTable, target: RowTarget): number | undefined {
  const { from, version } = target;
  const { changedIn = definition.versions, extendedIn = [] } = table.definition;
  if (table.uniques.some((unique) => unique.holdsIn(version) && !unique.holdsIn(from))) return undefined;
  const versions = [version, ...table.versions.counts.keys()];
  const oldest = Math.min(...versions);
  const newest = Math.max(...versions);
  const changes = changedIn.filter((changed) => oldest < changed && changed <= newest);
  if (changes.length === 0) return 0;
  const onlyAdds = version === newest && changes.every((changed) => extendedIn.includes(changed));
  return onlyAdds && table.rows.tree.size > SAMPLE_ROWS ? sampledGrowth(table, target) : undefined;
}

function sampledGrowth(table: StoredTable, target: RowTarget): number | undefined {
  const { tree } = table.rows;
  const sample = pageOf(tree, {}, SAMPLE_ROWS);
  let growth = 0;
  for (const [, text] of sample) {
    const fit = fitOf(table, text, target);
    if (typeof fit === "string") return undefined;
    growth += fit;
  }
  return Math.ceil((growth * tree.size) / sample.length);
}

const SAMPLE_ROWS = 500;
