import type { TableSummary, TablesSummary } from "../../generated/state/messages.ts";
import { nextTurn } from "../shell/next-turn.ts";
import type { StateStore } from "../state/state-store.ts";
import type { Database } from "./database.ts";
import type { RowSums } from "./row-sums.ts";
import { bytesOf } from "./row-text.ts";
import type { Row, StoredTable } from "./stored-table.ts";

/** Decodes rows that other code may have written. */
export interface RowReader {
  /** Whether code with the same schema has written them. */
  readonly isOwn: boolean;
  /** Throws if this code would misread the row. */
  ownRow(bytes: Uint8Array): [StoredTable, Row];
}

/** Describes the tables for a checkpoint. */
export function summaryOf(database: Database): TablesSummary {
  const tables = database.all
    .filter(({ bytes }) => bytes > 0)
    .map(({ isSystem, definition, bytes, groups, treeNames }) => {
      const [tree = "", ...indexTrees] = treeNames.values();
      return { isSystem, tag: definition.tag, bytes, tree, indexTrees, groups: groups?.summary ?? {} };
    });
  return { sums: sumsOf(database).map(({ summary }) => summary), tables, systemFormat: database.system?.format ?? 2 };
}

/** Continues with the rows of a checkpoint. */
export async function resumeTables(
  database: Database,
  store: StateStore,
  summary: TablesSummary,
  reader: RowReader,
): Promise<void> {
  for (const [position, sums] of sumsOf(database).entries()) sums.summary = summary.sums[position] ?? sums.summary;
  for (const stored of summary.tables) {
    const table = database.all.find(
      ({ isSystem, definition }) => isSystem === stored.isSystem && definition.tag === stored.tag,
    );
    // The reader has the advice for rows without a table.
    if (table === undefined) reader.ownRow(bytesOf(store.tree(stored.tree).after(undefined)?.[1] ?? ""));
    await resumeTable(table as StoredTable, store, stored, reader);
  }
}

async function resumeTable(
  table: StoredTable,
  store: StateStore,
  stored: TableSummary,
  reader: RowReader,
): Promise<void> {
  const storedNames = [stored.tree, ...stored.indexTrees];
  const missing = [...table.treeNames].filter(([, name]) => !storedNames.includes(name));
  table.bytes = stored.bytes;
  if (reader.isOwn && missing.length === 0) {
    if (table.groups !== undefined) table.groups.summary = stored.groups;
  } else {
    let count = 0;
    for (const [, text] of store.tree(stored.tree).walk()) {
      const row = table.isSystem ? table.decode(text) : reader.ownRow(bytesOf(text))[1];
      table.groups?.count(row, text, 1);
      for (const [order] of missing) {
        const key = order.keys.ofRow(row);
        if (order === table.rows && order.get(table.keyOf(row)) !== undefined) table.hasDuplicates = true;
        if (key !== undefined) order.set(key, undefined, text);
      }
      if (++count % ROWS_PER_TURN === 0) await nextTurn();
    }
  }
  const ownNames = [...table.treeNames.values()];
  for (const name of storedNames) if (!ownNames.includes(name)) store.drop(name);
}

function sumsOf({ sums, system }: Database): readonly RowSums[] {
  return system === undefined ? [sums] : [sums, system.unlimitedSums, system.problemSums];
}

const ROWS_PER_TURN = 1_000;
