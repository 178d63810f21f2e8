/** Connects the orders of tables to the trees of a checkpoint. A tree is used only if this code gives its rows the same keys. */
import type { IndexSummary, TableSummary, TablesSummary } from "../../../../generated/state/messages.ts";
import { nextTurn } from "../../../shared/shell/next-turn.ts";
import type { StateStore } from "../../../storage/state/state-store.ts";
import type { Database } from "../tables/database.ts";
import type { RowOrder } from "../tables/row-order.ts";
import { bytesOf } from "../tables/row-text.ts";
import type { Row, StoredTable } from "../tables/stored-table.ts";
import { BATCH_ROWS, type DecodeRow, type IndexBuild } from "./index-build.ts";
import { KeySignatures } from "./key-signatures.ts";

/** Describes the trees of a table for a checkpoint. */
export function ordersSummary(
  database: Database,
  table: StoredTable,
  schemaVersion: number,
): Pick<TableSummary, "tree" | "signature" | "indexes"> {
  const signatureOf = signer(database, table);
  // A migration may have yet to remove the duplicates.
  const enforced = isMigrating(database) ? [] : table.uniques.filter((unique) => unique.holdsIn(schemaVersion));
  const indexes = [...table.indexes].map(
    ([name, order]): IndexSummary => ({
      name,
      tree: table.treeNames.get(order) as string,
      signature: signatureOf(order),
      uniqueFields: enforced.find((unique) => unique.name === name)?.fields.length ?? 0,
      isReadByLog: false,
      build: database.builds.unbuilt.find((build) => build.order === order)?.summary,
    }),
  );
  return { tree: table.treeNames.get(table.rows) as string, signature: signatureOf(table.rows), indexes };
}

/** Takes the trees as they are, for a tool that only reads, with the schema of the code that wrote them. */
export function openOrders(database: Database, summary: TablesSummary): void {
  for (const [table, stored] of pairsOf(database, summary)) {
    useTree(database, table, table.rows, stored.tree);
    for (const [name, order] of table.indexes) {
      const found = stored.indexes.find((index) => index.name === name);
      resumeIndex(database, table, order, found, (text) => table.decode(text));
    }
  }
}

/** Takes the trees that fit this code, drops the others, and starts the builds. `ownRow` explains a row that it cannot read. */
export async function resumeOrders(
  database: Database,
  summary: TablesSummary,
  schemaVersion: number,
  ownRow: (bytes: Uint8Array) => Row,
): Promise<void> {
  for (const [table, stored] of pairsOf(database, summary)) {
    const decode: DecodeRow = (text) => (table.isSystem ? table.decode(text) : ownRow(bytesOf(text)));
    await resumeTable(database, table, stored, decode);
  }
  for (const build of database.builds.unbuilt.filter((each) => isNeededAtStart(database, each, schemaVersion)))
    while (!build.advance(BATCH_ROWS)) await nextTurn();
}

async function resumeTable(database: Database, table: StoredTable, stored: TableSummary, decode: DecodeRow) {
  const store = database.store as StateStore;
  const signatureOf = signer(database, table);
  const hasSameKey = signatureOf(table.rows) === stored.signature;
  if (hasSameKey) useTree(database, table, table.rows, stored.tree);
  else await sortAgain(table, store, stored.tree, decode);
  const unused = new Set(stored.indexes);
  for (const [name, order] of table.indexes) {
    const signature = signatureOf(order);
    const fitting = [...unused].filter((index) => hasSameKey && index.signature === signature);
    // Two indexes can have the same order, and each should keep its own tree.
    const found =
      fitting.find((index) => index.name === name) ?? fitting.find((index) => !table.indexes.has(index.name));
    if (found !== undefined) unused.delete(found);
    resumeIndex(database, table, order, found, decode);
    const unique = table.uniques.find((candidate) => candidate.name === name);
    if (unique !== undefined) unique.isVerified = found?.uniqueFields === unique.fields.length;
  }
  for (const { tree } of unused) store.drop(tree);
}

function resumeIndex(
  database: Database,
  table: StoredTable,
  order: RowOrder,
  found: IndexSummary | undefined,
  decode: DecodeRow,
): void {
  if (found !== undefined) useTree(database, table, order, found.tree);
  if (found !== undefined && found.build === undefined) return;
  database.builds.start({ table, order, decode, fault: (database.store as StateStore).fault }, found?.build);
}

/**
 * Every write needs the unique indexes, and duplicates must refuse the start while the former code can still repair them.
 * The index of a small table is not worth making any call wait.
 */
function isNeededAtStart(database: Database, { table, order }: IndexBuild, schemaVersion: number): boolean {
  const unique = table.uniques.find(({ name }) => table.indexes.get(name) === order);
  const isEnforced = unique !== undefined && (unique.holdsIn(schemaVersion) || isMigrating(database));
  return isEnforced || table.isSystem || table.rows.tree.size <= BATCH_ROWS;
}

/** A lock refuses another key for a table, but a schema need not have one. No call can do without the key. */
async function sortAgain(table: StoredTable, store: StateStore, formerTree: string, decode: DecodeRow): Promise<void> {
  let count = 0;
  for (const [, text] of store.tree(formerTree).walk()) {
    const key = table.keyOf(decode(text));
    if (table.rows.get(key) === undefined) table.rows.set(key, undefined, text);
    else table.hasDuplicates = true;
    if (++count % BATCH_ROWS === 0) await nextTurn();
  }
  store.drop(formerTree);
}

/** Replaces the empty tree that the order was made with. */
function useTree(database: Database, table: StoredTable, order: RowOrder, name: string): void {
  order.tree = (database.store as StateStore).tree(name);
  table.treeNames.set(order, name);
}

function signer(database: Database, table: StoredTable): (order: RowOrder) => string {
  // The fields of system tables are never converted or renamed.
  if (table.isSystem) return ({ keys }) => keys.fields.map(({ name }) => name).join();
  const signatures = new KeySignatures(database.definition, table.definition, (database.store as StateStore).program);
  return ({ keys }) => signatures.of(keys.fields, table.versions.counts.keys());
}

function pairsOf(database: Database, { tables }: TablesSummary): (readonly [StoredTable, TableSummary])[] {
  return database.all.flatMap((table) => {
    const stored = tables.find(({ isSystem, tag }) => isSystem === table.isSystem && tag === table.definition.tag);
    return stored === undefined ? [] : [[table, stored] as const];
  });
}

function isMigrating({ system }: Database): boolean {
  return system.migration.size > 0;
}
