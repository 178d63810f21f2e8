import type { TableSummary, TablesSummary } from "../../generated/state/messages.ts";
import { nextTurn } from "../shell/next-turn.ts";
import { pageOf } from "../state/layers/layered-tree.ts";
import type { StateStore } from "../state/state-store.ts";
import type { Tree } from "../state/tree.ts";
import type { Database } from "./database.ts";
import type { RowSums } from "./row-sums.ts";
import { bytesOf } from "./row-text.ts";
import type { Row, StoredTable } from "./stored-table.ts";

/** Decodes rows that other code may have written. */
export interface RowReader {
  /** Throws if this code would misread the row. */
  ownRow(bytes: Uint8Array): [StoredTable, Row, version: number];
  /** Throws if this code would misread the rows of a table in this version. */
  checkVersion(table: StoredTable, version: number): void;
}

/** Describes the tables for a checkpoint. */
export function summaryOf(database: Database): TablesSummary {
  const tables = database.all
    .filter(({ bytes }) => bytes > 0)
    .map(({ isSystem, definition, bytes, groups, treeNames, versions: { counts } }) => {
      const [tree = "", ...indexTrees] = treeNames.values();
      const versions = Array.from(counts, ([version, count]) => ({ version, count }));
      return { isSystem, tag: definition.tag, bytes, tree, indexTrees, groups: groups?.summary ?? {}, versions };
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
    else if (table.isSystem)
      await resumeGroups(table, store.tree(stored.tree), stored, database.storedCatalog?.hasSameJobs !== false);
    else resumeVersions(table, store.tree(stored.tree), stored, reader);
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
  if (missing.length > 0) {
    let count = 0;
    for (const [, text] of store.tree(stored.tree).walk()) {
      const row = table.isSystem ? table.decode(text) : reader.ownRow(bytesOf(text))[1];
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

/** Checks each version that has rows, and the first rows. A changed layout without a catalog shows in those. */
function resumeVersions(table: StoredTable, rows: Tree, stored: TableSummary, reader: RowReader): void {
  for (const [, text] of pageOf(rows, {}, ROWS_PER_TURN)) reader.ownRow(bytesOf(text));
  for (const { version, count } of stored.versions) {
    reader.checkVersion(table, version);
    table.versions.add(version, count);
  }
}

/** Counts the jobs of each type again only if types have changed, or if the former code has not counted them. */
async function resumeGroups(table: StoredTable, rows: Tree, stored: TableSummary, hasSameJobs: boolean): Promise<void> {
  if (table.groups === undefined) return;
  if (hasSameJobs && Object.keys(stored.groups).length > 0) {
    table.groups.summary = stored.groups;
    return;
  }
  let count = 0;
  for (const [, text] of rows.walk()) {
    table.groups.count(table.decode(text), text, 1);
    if (++count % ROWS_PER_TURN === 0) await nextTurn();
  }
}

function sumsOf({ sums, system }: Database): readonly RowSums[] {
  return system === undefined ? [sums] : [sums, system.unlimitedSums, system.problemSums];
}

const ROWS_PER_TURN = 1_000;
