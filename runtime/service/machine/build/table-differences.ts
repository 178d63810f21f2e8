import { existsIn } from "../definition.ts";
import { isSameValue } from "../messages/same-value.ts";
import { attempt } from "../messages/service-messages.ts";
import type { Database } from "../tables/database.ts";
import type { RowText } from "../tables/row-text.ts";
import { type Row, rowIn, type StoredTable } from "../tables/stored-table.ts";
import { shown } from "../upgrades/findings.ts";
import { rewrittenRow, rowName } from "../upgrades/row-fit.ts";
import type { Draft } from "./draft.ts";
import { RowFields } from "./row-fields.ts";
import { inBatches, type SlicedTask } from "./sliced-task.ts";

/** Says how `actual` differs from `expected` in the tables that one of the drafts has written; `undefined` if it does not. */
export function* differencesOf(
  expected: Database,
  actual: Database,
  drafts: readonly Draft[],
  version: number,
): SlicedTask<string | undefined> {
  const written = drafts.flatMap((draft) => [...draft.written]).map((table) => expected.counterpartOf(table));
  const texts: string[] = [];
  for (const table of expected.stored) {
    if (!written.includes(table) || !existsIn(version, table.definition)) continue;
    const view = new RowFields(expected.definition, table.definition).viewIn(version);
    texts.push(...(yield* inTable(table, actual.counterpartOf(table), version, view)));
  }
  return texts.length === 0 ? undefined : texts.join(". ");
}

function* inTable(
  expected: StoredTable,
  actual: StoredTable,
  version: number,
  view: (row: Row) => Row,
): SlicedTask<string[]> {
  const examples: string[] = [];
  const counts = { lost: 0, changed: 0, added: 0 };
  let sharedCount = 0;
  const note = (kind: keyof typeof counts, row: Row, describe: () => string) => {
    // One added row beside the lost ones shows whether they have only got other keys.
    const isFirst = ++counts[kind] === 1;
    if (isFirst || examples.length < EXAMPLES_MAX) examples.push(`${rowName(expected, row)} ${describe()}`);
  };
  yield* inBatches(expected.rows.tree.walk(), ([key, text]) => {
    const other = actual.rows.tree.get(key);
    if (other !== undefined) sharedCount += 1;
    if (other === text) return;
    if (other === undefined) return note("lost", expected.decode(text), () => "would be lost");
    const row = view(rewritten(expected, text, version));
    const changed = view(rewritten(actual, other, version));
    const names = Object.keys({ ...row, ...changed }).filter((name) => !isSameValue(row[name], changed[name]));
    const describe = (name: string) => `${name}: ${shown(changed[name])} in place of ${shown(row[name])}`;
    if (names.length > 0) note("changed", row, () => `would have ${names.map(describe).join(", ")}`);
  });
  if (sharedCount < actual.rows.tree.size) {
    yield* inBatches(actual.rows.tree.walk(), ([key, text]) => {
      if (expected.rows.tree.get(key) === undefined) note("added", actual.decode(text), () => "would be added");
    });
  }
  if (examples.length === 0) return [];
  const totals = Object.entries(counts).flatMap(([kind, count]) => (count > 0 ? `${count} ${kind}` : []));
  const isComplete = counts.lost + counts.changed + counts.added === examples.length;
  return [examples.join("; ") + (isComplete ? "" : ` (in all, ${totals.join(" and ")})`)];
}

/** The row as the background will store it in this version. Until then it has fallbacks, also where a condition excludes their field. */
function rewritten(table: StoredTable, text: RowText, version: number): Row {
  const stored = table.decodeStored(text);
  const encode = () => table.encode(rewrittenRow(table, stored, version), version);
  const bytes = stored.version === version ? undefined : attempt(encode);
  return bytes === undefined ? rowIn(stored.message) : table.decodeBytes(bytes);
}

const EXAMPLES_MAX = 3;
