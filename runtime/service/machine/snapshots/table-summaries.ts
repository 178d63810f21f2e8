import type { TableSummary, TablesSummary } from "../../../../generated/state/messages.ts";
import { nextTurn } from "../../../shared/shell/next-turn.ts";
import { pageOf } from "../../../storage/state/layers/layered-tree.ts";
import type { StateStore } from "../../../storage/state/state-store.ts";
import type { Tree } from "../../../storage/state/tree.ts";
import { ordersSummary } from "../indexes/stored-orders.ts";
import type { Database } from "../tables/database.ts";
import type { RowSums } from "../tables/row-sums.ts";
import { bytesOf } from "../tables/row-text.ts";
import type { Row, StoredTable } from "../tables/stored-table.ts";

/** Decodes rows that other code may have written. */
export interface RowReader {
  /** Throws if this code would misread the row. */
  ownRow(bytes: Uint8Array): [StoredTable, Row, version: number];
  /** Throws if this code would misread the rows of a table in this version. */
  checkVersion(table: StoredTable, version: number): void;
}

/** Describes the tables for a checkpoint. */
export function summaryOf(database: Database, schemaVersion: number): TablesSummary {
  const tables = database.all
    .filter(({ bytes }) => bytes > 0)
    .map((table) => {
      const { isSystem, definition, bytes, groups } = table;
      const orders = ordersSummary(database, table, schemaVersion);
      const versions = Array.from(table.versions.counts, ([version, count]) => ({ version, count }));
      return { isSystem, tag: definition.tag, bytes, ...orders, groups: groups?.summary ?? {}, versions };
    });
  return { sums: sumsOf(database).map(({ summary }) => summary), tables, systemFormat: database.system.format };
}

/** Takes the sums of a checkpoint, and refuses rows that this code would misread. */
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
    (table as StoredTable).bytes = stored.bytes;
  }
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
  return [sums, system.unlimitedSums, system.problemSums];
}

const ROWS_PER_TURN = 1_000;
