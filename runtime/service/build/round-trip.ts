/** A rollback loses nothing if upgrading again gives the present rows. No rule about `down` or `changed` could show that. */

import type { ApplyContext } from "../../protocol/replicated/state-machine.ts";
import { existsIn } from "../definition.ts";
import { isSameValue } from "../messages/same-value.ts";
import { attempt } from "../messages/service-messages.ts";
import type { ServiceCode } from "../service-code.ts";
import type { Database } from "../tables/database.ts";
import type { RowText } from "../tables/row-text.ts";
import { type Row, rowIn, type StoredTable } from "../tables/stored-table.ts";
import { shown } from "../upgrades/findings.ts";
import { ACCEPT_LOSS, rewrittenRow, rowName } from "../upgrades/row-fit.ts";
import type { Draft } from "./draft.ts";
import { RowFields } from "./row-fields.ts";
import { TableBuild } from "./table-build.ts";
import { inBatches, type Work } from "./work.ts";

export interface Rollback {
  readonly code: ServiceCode;
  readonly present: Database;
  /** The tables after the rollback. */
  readonly draft: Draft;
  readonly from: number;
  readonly to: number;
}

/** Returns the losses. `watch` gets the draft of the upgrade. */
export function* lossesOf(rollback: Rollback, context: ApplyContext, watch: (draft: Draft) => void): Work<string[]> {
  const { code, present, draft, from, to } = rollback;
  const [newer, older] = [code.schemaVersionOf(from), code.schemaVersionOf(to)];
  const again = new TableBuild(code, draft.database, to, from, context);
  const { database } = again.draft;
  try {
    watch(again.draft);
    for (const table of database.stored) if (!existsIn(older, table.definition)) again.draft.empty(table);
    try {
      yield* again.run();
    } catch (error) {
      return [`upgrading again would fail, so values may be lost: ${(error as Error).message}; ${ACCEPT_LOSS}`];
    }
    const written = [...draft.written, ...again.draft.written].map((table) => present.counterpartOf(table));
    const losses: string[] = [];
    for (const table of present.stored) {
      if (!written.includes(table) || !existsIn(newer, table.definition)) continue;
      const view = new RowFields(code.definition, table.definition).viewIn(newer);
      losses.push(...(yield* differences(table, database.counterpartOf(table), newer, view)));
    }
    return losses.length === 0
      ? []
      : [`upgrading again would not give the present rows: ${losses.join(". ")}; ${ACCEPT_LOSS}`];
  } finally {
    again.draft.release();
  }
}

function* differences(
  present: StoredTable,
  again: StoredTable,
  version: number,
  view: (row: Row) => Row,
): Work<string[]> {
  const examples: string[] = [];
  let count = 0;
  let sharedCount = 0;
  const note = (row: Row, describe: () => string) => {
    if (++count <= EXAMPLES_MAX) examples.push(`${rowName(present, row)} ${describe()}`);
  };
  yield* inBatches(present.rows.tree.walk(), ([key, text]) => {
    const other = again.rows.tree.get(key);
    if (other !== undefined) sharedCount += 1;
    if (other === text) return;
    if (other === undefined) return note(present.decode(text), () => "would be lost");
    const row = view(rewritten(present, text, version));
    const changed = view(rewritten(again, other, version));
    const names = Object.keys({ ...row, ...changed }).filter((name) => !isSameValue(row[name], changed[name]));
    const describe = (name: string) => `${name}: ${shown(changed[name])} in place of ${shown(row[name])}`;
    if (names.length > 0) note(row, () => `would have ${names.map(describe).join(", ")}`);
  });
  if (sharedCount < again.rows.tree.size) {
    yield* inBatches(again.rows.tree.walk(), ([key, text]) => {
      if (present.rows.tree.get(key) === undefined) note(again.decode(text), () => "would be added");
    });
  }
  if (count === 0) return [];
  return [examples.join("; ") + (count > EXAMPLES_MAX ? ` (and ${count - EXAMPLES_MAX} more)` : "")];
}

/** The row as the background will store it in this version. Until then it has fallbacks, also where a condition excludes their field. */
function rewritten(table: StoredTable, text: RowText, version: number): Row {
  const stored = table.decodeStored(text);
  const encode = () => table.encode(rewrittenRow(table, stored, version), version);
  const bytes = stored.version === version ? undefined : attempt(encode);
  return bytes === undefined ? rowIn(stored.message) : table.decodeBytes(bytes);
}

const EXAMPLES_MAX = 3;
